# shellcheck shell=sh
# lock-server.sh - the lock server's part of the maintainer scripts. Both holdfast and holdfast-arbiter contain the
# server, so it is removed with the last of the two packages.
other=holdfast
[ "$DPKG_MAINTSCRIPT_PACKAGE" != holdfast ] || other=holdfast-arbiter
other=$(dpkg-query -W -f '${db:Status-Status}' $other 2>/dev/null) || other=not-installed

case $DPKG_MAINTSCRIPT_NAME-$1 in
postinst-configure)
    # After an upgrade, the new process resumes the existing leases. The nodes keep them during the restart.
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
        rm -f /run/holdfast-joining.lock
        rm -rf /run/holdfast-arbiter /etc/holdfast /etc/systemd/system/*.wants/holdfast-arbiterd.service
        rm -rf /var/lib/holdfast-arbiter || true # a mount point is only emptied
        if getent passwd holdfast-arbiter >/dev/null && command -v userdel >/dev/null; then
            userdel holdfast-arbiter >/dev/null
        fi
    fi
    ;;
esac
