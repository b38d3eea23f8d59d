import: files that are unusual but right keep their meaning, and values that make no sense are reported.
$ instance() { printf "vrrp_instance EDGE {\n interface eth0\n virtual_router_id 44\n $1\n}\n"; }
$ remarks() { holdfast import "$@" | sed -n '/^# Needs a look/,/^#$/p; /^# Programs/,/^#$/p; / params /p'; }
$ # In a cloud, a hook moves the address, and only unicast works.
$ instance 'unicast_src_ip 192.0.2.1\n unicast_peer {\n 192.0.2.2\n }\n notify_master /no/such/claim' | remarks -
# Programs that this machine lacks, and every node needs:
#   line 8: /no/such/claim
#
    params nic=eth0 vrid=44 unicast_peer="192.0.2.1 192.0.2.2" garp_master_refresh=0 notify_master=/no/such/claim \
$ for interval in .2 0.001 0.015; do instance "version 3\n advert_int $interval\n virtual_ipaddress {\n 192.0.2.10/24\n }" | remarks -; done
    params ip=192.0.2.10/24 nic=eth0 vrid=44 garp_master_refresh=0 \
# Needs a look:
#   line 5: VRRP has no interval below 0.01 s: left out
#
    params ip=192.0.2.10/24 nic=eth0 vrid=44 garp_master_refresh=0 \
# Needs a look:
#   line 5: VRRP counts in steps of 0.01 s, so the interval becomes 0.01 s
#
    params ip=192.0.2.10/24 nic=eth0 vrid=44 advert_int=0.01 garp_master_refresh=0 \
$ # A link-local address is unique only on its link.
$ { instance 'virtual_ipaddress {\n fe80::1/64\n }'; instance 'virtual_ipaddress {\n fe80::1/64\n }' | sed 's/EDGE/INNER/; s/eth0/eth1/'; } | remarks -
    params ip=fe80::1/64 nic=eth0 vrid=44 garp_master_refresh=0 \
    params ip=fe80::1/64 nic=eth1 vrid=44 garp_master_refresh=0 \
$ # An address gets one command, however many services it has.
$ printf 'virtual=192.0.2.10:%s\n\treal=10.0.0.21 masq\n\tchecktype=connect\n' 80 443 >two.cf; holdfast import two.cf | grep 'configure vip'
#     hint: run 'holdfast configure vip 192.0.2.10 track_attribute=ipvs-192.0.2.10-80-quorum,ipvs-192.0.2.10-443-quorum' unless a resource has it
$ # The name of the old cluster is left out.
$ cp "$CIB_file" old.xml; holdfast --file old.xml configure property cluster-name=retired batch-limit=3 >/dev/null
$ holdfast import old.xml | grep -v '^#'
property cib-bootstrap-options: \
	batch-limit=3
