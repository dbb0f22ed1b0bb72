package feed

// MaxSpeedCap is the highest Subscription.SpeedCap, in bits per second.
const MaxSpeedCap = 1 << 40
