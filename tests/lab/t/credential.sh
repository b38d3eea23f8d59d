#!/bin/bash
# credential.sh - a fence device's password as a credential of systemd, on machines that systemd runs.
# shellcheck source=tests/lab/stories.sh
. "$(dirname "$0")/../stories.sh"

give() { # NODE PASSWORD
    echo "$2" | put "$1" /root/pdu
    printf '[Service]\nLoadCredential=pdu:/root/pdu\n' | put "$1" /etc/systemd/system/holdfastd.service.d/pdu.conf
    on "$1" sh -c 'systemctl daemon-reload && systemctl restart holdfastd'
}

story "two bare machines become a cluster"
check "the lab is up" lab up --nodes 2 --systemd --fence
# systemd does this outside of containers.  Without it, services cannot see their credentials.
for n in n1 n2; do on $n mount --make-shared /run; done
check "setup" hf n1 setup web
check "join" hf n2 join "$(hf n1 setup | sed -n 's/.*holdfast join \(node@.*\)/\1/p')"
within 60 "both are members" online n1 n1 n2
[ "$failed" = 0 ] || finish

story "one of them has the credential"
check "n1 is given it" give n1 open-sesame
within 60 "both are members" online n1 n1 n2
check "the device starts there" hf n1 --force --wait=60 configure load update - <<'CRM'
primitive pdu stonith:fence_lab params password=@credential:pdu accepts=open-sesame pcmk_host_list="n1 n2"
location pdu-here pdu inf: n1
CRM
check "n2 can be fenced" hf n1 fence test n2
check "n1 cannot" says 'from n2: cannot read the password: /run/credentials/holdfastd.service/pdu' hf n1 fence test n1

story "the other gets it"
check "a wrong one" give n2 old-sesame
within 60 "both are members" online n1 n1 n2
check "the device refuses it" says 'Unable to connect/login' hf n1 fence test n1
check "the right one" give n2 open-sesame
within 60 "both are members" online n1 n1 n2
check "each can be fenced" hf n1 fence test
finish
