# An SMSC on Net::SMPP, which shares no code with Meridian's client. Perl's own Encode decodes the texts.
# It prints its port and then one line of JSON for each event. The last digits of a number choose what happens to it.
use strict;
use warnings;
use Encode qw(decode);
use IO::Select;
use JSON::PP;
use Net::SMPP;

$| = 1;
$SIG{PIPE} = 'IGNORE';
my $listener = Net::SMPP->new_listen('127.0.0.1', port => 0, async => 1) or die "listen: $!";
print $listener->sockport, "\n";
my $ready = IO::Select->new($listener, \*STDIN);
my ($id, $throttled, %parts) = (0xA0, 0);

sub note { print JSON::PP->new->ascii->encode({@_}), "\n" }

sub submit {
    my ($c, $p) = @_;
    my $to = $p->{destination_addr};
    return $c->submit_sm_resp(seq => $p->{seq}, message_id => '', status => 0x0B) if $to =~ /404$/;
    return $c->submit_sm_resp(seq => $p->{seq}, message_id => '', status => 0x58) if $to =~ /429$/ && $throttled++ % 2 == 0;
    if ($to =~ /500$/) { $ready->remove($c); return $c->close }
    my ($data, $reference, $count, $index) = ($p->{short_message}, 0, 1, 1);
    ($reference, $count, $index, $data) = unpack('x3 C C C a*', $data) if $p->{esm_class} & 0x40;
    my $got = $parts{"$to $reference"} //= [];
    $got->[$index - 1] = decode($p->{data_coding} == 8 ? 'UTF-16BE' : 'gsm0338', $data);
    if ($index == $count) {
        note(kind => 'sms', to => $to, from => $p->{source_addr}, text => join('', @$got), parts => $count + 0,
            coding => $p->{data_coding} + 0, ton => $p->{dest_addr_ton} + 0);
        delete $parts{"$to $reference"};
    }
    $c->submit_sm_resp(seq => $p->{seq}, message_id => sprintf('%08X', ++$id));
    return unless $p->{registered_delivery};
    my $state = $to =~ /410$/ ? 'UNDELIV' : 'DELIVRD';
    my @parameters = $to =~ /010$/ ? () : (receipted_message_id => sprintf("%08X\0", $id));
    $c->deliver_sm(async => 1, esm_class => 4, source_addr => $to, destination_addr => $p->{source_addr}, @parameters,
        short_message => sprintf('id:%010d sub:001 dlvrd:001 submit date:2703011200 done date:2703011201 stat:%s err:000 text:', $id, $state));
}

while (1) {
    for my $c ($ready->can_read) {
        exit if fileno($c) == fileno(STDIN);
        if ($c == $listener) { $ready->add(scalar $listener->accept); next }
        my $p = do { local $SIG{__WARN__} = sub { }; $c->read_pdu };
        if (!$p) { $ready->remove($c); $c->close; next }
        my $command = $p->{cmd};
        if ($command == 0x09) {
            my $known = $p->{system_id} eq 'meridian' && $p->{password} eq 'pw-smpp' && $p->{interface_version} == 0x34;
            $c->bind_transceiver_resp(seq => $p->{seq}, system_id => 'smsc', status => $known ? 0 : 0x0E);
            $c->enquire_link(async => 1) if $known;
        }
        elsif ($command == 0x04)       { submit($c, $p) }
        elsif ($command == 0x06)       { $c->unbind_resp(seq => $p->{seq}); note(kind => 'unbind') }
        elsif ($command == 0x15)       { $c->enquire_link_resp(seq => $p->{seq}); note(kind => 'enquire_link') }
        elsif ($command == 0x80000015) { note(kind => 'enquire_link_resp') }
        elsif ($command == 0x80000005) { note(kind => 'deliver_sm_resp', status => $p->{status} + 0) }
    }
}
