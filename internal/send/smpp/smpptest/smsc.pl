# An SMSC on Net::SMPP, which shares no code with Meridian's client. Perl's own Encode decodes the texts.
# It prints its port and then one line of JSON for each event. The last digits of a number choose what happens to it.
# A number that begins with 9990000 is refused with the status in its next four digits.
# Each line of its input is a subscriber's reply.
use strict;
use warnings;
use Encode qw(decode encode);
use IO::Select;
use JSON::PP;
use Net::SMPP;

$| = 1;
$SIG{PIPE} = 'IGNORE';
my $listener = Net::SMPP->new_listen('127.0.0.1', port => 0, async => 1) or die "listen: $!";
print $listener->sockport, "\n";
my $ready = IO::Select->new($listener, \*STDIN);
my ($id, $throttled, $input, %parts) = (0xA0, 0, '');
my %alphabets = (meridian => 'gsm0338', latin1 => 'iso-8859-1');
my (%bound, @replies, @late);    # %bound has the alphabet of each bound session

sub note { print JSON::PP->new->ascii->encode({@_}), "\n" }

sub hang_up { my ($c) = @_; delete $bound{$c}; $ready->remove($c); $c->close }

sub pass_replies {
    my ($c) = grep { $bound{$_} } $ready->handles or return;
    while (my $reply = pop @replies) {
        my ($from, $text) = @$reply;
        my $data = encode($bound{$c}, $text);
        my $fits = decode($bound{$c}, $data) eq $text;
        $c->deliver_sm(async => 1, source_addr => $from, destination_addr => '1234', data_coding => $fits ? 0 : 8,
            short_message => $fits ? $data : encode('UTF-16BE', $text)) for 1, 2;
    }
}

sub receipt {
    my ($c, $to, $number, $state) = @_;
    my @parameters = $to =~ /010$/ ? () : (receipted_message_id => sprintf("%08X\0", $number));
    $c->deliver_sm(async => 1, esm_class => 4, source_addr => $to, destination_addr => '1234', @parameters,
        short_message => sprintf('id:%010d sub:001 dlvrd:001 submit date:2703011200 done date:2703011201 stat:%s err:000 text:', $number, $state));
}

sub submit {
    my ($c, $p) = @_;
    my $to = $p->{destination_addr};
    return $c->submit_sm_resp(seq => $p->{seq}, message_id => '', status => 0x04) unless $bound{$c};
    return $c->submit_sm_resp(seq => $p->{seq}, message_id => '', status => 0x01) if length $p->{short_message} > ($p->{data_coding} ? 140 : 160);
    return $c->submit_sm_resp(seq => $p->{seq}, message_id => '', status => 0x0B) if $to =~ /404$/;
    return $c->submit_sm_resp(seq => $p->{seq}, message_id => '', status => 0x58) if $to =~ /429$/ && $throttled++ % 2 == 0;
    return $c->submit_sm_resp(seq => $p->{seq}, message_id => '', status => $1 + 0) if $to =~ /^9990000(\d{4})/;
    return $c->submit_sm_resp(seq => $p->{seq}, message_id => '', status => 0x62) if $to =~ /462$/ && $p->{validity_period};
    return hang_up($c) if $to =~ /500$/;
    my ($data, $reference, $count, $index) = ($p->{short_message}, 0, 1, 1);
    ($reference, $count, $index, $data) = unpack('x3 C C C a*', $data) if $p->{esm_class} & 0x40;
    my $got = $parts{"$to $reference"} //= [];
    $got->[$index - 1] = decode($p->{data_coding} == 8 ? 'UTF-16BE' : $bound{$c}, $data);
    if ($index == $count) {
        note(kind => 'sms', to => $to, from => $p->{source_addr}, text => join('', @$got), parts => $count + 0,
            coding => $p->{data_coding} + 0, ton => $p->{dest_addr_ton} + 0, validity => $p->{validity_period});
        delete $parts{"$to $reference"};
    }
    $c->submit_sm_resp(seq => $p->{seq}, message_id => sprintf('%08X', ++$id));
    return unless $p->{registered_delivery};
    return push @late, [$to, $id] if $to =~ /300$/;
    receipt($c, $to, $id, $to =~ /410$/ ? 'UNDELIV' : 'DELIVRD');
    for my $held (splice @late) { receipt($c, @$held, $_) for qw(DELIVRD DELIVRD ENROUTE) }
}

while (1) {
    pass_replies();
    for my $c ($ready->can_read) {
        if (fileno($c) == fileno(STDIN)) {
            sysread(STDIN, $input, 4096, length $input) or exit;
            push @replies, decode_json($1) while $input =~ s/^(.*)\n//;
            next;
        }
        if ($c == $listener) { $ready->add(scalar $listener->accept); next }
        my $p = do { local $SIG{__WARN__} = sub { }; $c->read_pdu };
        if (!$p) { hang_up($c); next }
        my $command = $p->{cmd};
        if ($command == 0x09) {
            note(kind => 'bind');
            my $known = $alphabets{$p->{system_id}} && $p->{password} eq 'pw-smpp' && $p->{interface_version} == 0x34;
            $c->bind_transceiver_resp(seq => $p->{seq}, system_id => 'smsc', status => $known ? 0 : 0x0E);
            if (!$known) { hang_up($c); next }
            $bound{$c} = $alphabets{$p->{system_id}};
            $c->enquire_link(async => 1);
        }
        elsif ($command == 0x04)       { submit($c, $p) }
        elsif ($command == 0x06)       { delete $bound{$c}; $c->unbind_resp(seq => $p->{seq}); note(kind => 'unbind') }
        elsif ($command == 0x15)       { $c->enquire_link_resp(seq => $p->{seq}); note(kind => 'enquire_link') }
        elsif ($command == 0x80000015) { note(kind => 'enquire_link_resp') }
        elsif ($command == 0x80000005) { note(kind => 'deliver_sm_resp', status => $p->{status} + 0) }
    }
}
