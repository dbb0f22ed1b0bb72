<?xml version="1.0"?>
<scenario name="is-refused">
<send retrans="500"><![CDATA[
INVITE sip:[service]@example.net SIP/2.0
Via: SIP/2.0/UDP [local_ip]:[local_port];branch=[branch]
From: <sip:[caller]@example.net>;tag=[call_number]
To: <sip:[service]@example.net>
Call-ID: [call_id]
CSeq: 1 INVITE
Max-Forwards: 70
P-Asserted-Identity: <sip:[caller]@example.net>
Contact: <sip:[caller]@[local_ip]:[local_port]>
Content-Length: 0

]]></send>
<recv response="100" optional="true"/>
<recv response="402"/>
<send><![CDATA[
ACK sip:[service]@example.net SIP/2.0
Via: SIP/2.0/UDP [local_ip]:[local_port];branch=[branch-3]
From: <sip:[caller]@example.net>;tag=[call_number]
[last_To:]
Call-ID: [call_id]
CSeq: 1 ACK
Max-Forwards: 70
Content-Length: 0

]]></send>
</scenario>
