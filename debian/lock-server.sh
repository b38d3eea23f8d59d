# shellcheck shell=sh
# lock-server.sh - the lock server's part of the maintainer scripts. Both holdfast and holdfast-arbiter have it, and it
# goes with the last of the two.
other=holdfast
[ "$DPKG_MAINTSCRIPT_PACKAGE" != holdfast ] || other=holdfast-arbiter
other=$(dpkg-query -W -f '${db:Status-Status}' $other 2>/dev/null) || other=not-installed

case $DPKG_MAINTSCRIPT_NAME-$1 in
postinst-configure)
    # An upgrade: the next lock server goes on with the leases of the last one. The nodes keep theirs meanwhile.
    if [ -d /run/systemd/system ]; then
        systemctl --system daemon-reload || true
        if systemctl --quiet is-active holdfast-arbiterd.service; then
            deb-systemd-invoke try-restart holdfast-arbiterd.service || true
        fi
    fi
    ;;
prerm-remove)
    if [ "$other" != installed ] && [ -d /run/systemd/system ]; then
        deb-systemd-invoke stop holdfast-join.service holdfast-arbiterd.service || true
    fi
    ;;
postrm-purge)
    if [ "$other" = not-installed ]; then
        rm -rf /run/holdfast-arbiter /etc/holdfast /etc/systemd/system/*.wants/holdfast-arbiterd.service
        rm -rf /var/lib/holdfast-arbiter || true # stays, empty, where it is a file system of its own
        if getent passwd holdfast-arbiter >/dev/null && command -v userdel >/dev/null; then
            userdel holdfast-arbiter >/dev/null
        fi
    fi
    ;;
esac
