# Invented profiles. Two of them have their speed in a queue.
/ppp profile
add name=shaped parent-queue=slow-queue
add name=isolated parent-queue=unpaid-queue remote-address=unpaid-pool
add name=plain rate-limit=2M/8M
/ppp secret
add name=shaped password=shaped-pw profile=shaped
add name=isolated password=isolated-pw profile=isolated
add name=plain password=plain-pw profile=plain
add disabled=yes name=stopped password=stopped-pw profile=plain
