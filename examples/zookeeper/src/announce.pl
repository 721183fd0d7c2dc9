#!/usr/bin/perl
# Until ZooKeeper runs, this answers on its port with /tmp/announcement, which tells the other members what the volume holds.
# Bash cannot listen on a port. The module belongs to perl-base, which every Debian and Ubuntu image has.
use strict;
use warnings;
use IO::Socket::IP;

$SIG{PIPE} = 'IGNORE';
$SIG{ALRM} = sub { };  # interrupts the read from a client that sends nothing
my $listener = IO::Socket::IP->new(
    LocalHost => $ENV{POD_IP}, LocalPort => 2181, Listen => 64, ReuseAddr => 1, GetAddrInfoFlags => 0
) or die "cannot listen on port 2181: $@\n";
while (1) {
    my $client = $listener->accept or next;
    alarm 1;
    sysread $client, my $request, 64;
    alarm 0;
    next unless ($request // '') =~ /^srvr/;
    open my $announcement, '<', '/tmp/announcement' or next;
    print {$client} <$announcement>;
}
