<?xml version="1.0"?>
<scenario name="hangs-up">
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
<recv response="200" rrs="true"/>
<send><![CDATA[
ACK [next_url] SIP/2.0
Via: SIP/2.0/UDP [local_ip]:[local_port];branch=[branch]
From: <sip:[caller]@example.net>;tag=[call_number]
[last_To:]
Call-ID: [call_id]
CSeq: 1 ACK
Max-Forwards: 70
[routes]
Content-Length: 0

]]></send>
<pause milliseconds="6000"/>
<send retrans="500"><![CDATA[
BYE [next_url] SIP/2.0
Via: SIP/2.0/UDP [local_ip]:[local_port];branch=[branch]
From: <sip:[caller]@example.net>;tag=[call_number]
[last_To:]
Call-ID: [call_id]
CSeq: 2 BYE
Max-Forwards: 70
[routes]
Content-Length: 0

]]></send>
<recv response="200"/>
</scenario>
