// Package setting holds the settings and queries that the centre sends to the regions. A setting travels in the feed,
// as feed.SettingRef describes.
package setting
