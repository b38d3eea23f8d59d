# holdfast.spec - packages for Red Hat Enterprise Linux, SUSE and their relatives.
#
# `make rpm' may define two macros. "snapshot" is appended to the release. "built" names a built tree that is packed
# as it is. The scriptlets are plain shell, because each distribution has other macros for systemd, and Debian has none.

%{!?_unitdir:%global _unitdir /usr/lib/systemd/system}
# Otherwise the node's package would also own the links to the programs that it excludes.
%global _build_id_links alldebug
%global docs %{_defaultdocdir}/holdfast
%global node_units holdfastd.service holdfast-runner.service holdfast-hookd.service holdfast-checkd.service holdfast-metrics.service holdfast-webd.service holdfast-guard.service

%if 0%{?suse_version}
%global pam_stack common
%endif
%if 0%{?rhel}%{?fedora}
%global pam_stack password-auth
%endif
%if %{defined built}
%global debug_package %{nil}
%endif

Name:           holdfast
Version:        0.4.0
Release:        1%{?snapshot}%{?dist}
Summary:        Quorum-aware high-availability cluster manager
License:        GPL-2.0-or-later
Source0:        holdfast-%{version}.tar.xz

BuildRequires:  clang
BuildRequires:  gcc
BuildRequires:  make
BuildRequires:  pam-devel
BuildRequires:  pkgconfig(jansson)
BuildRequires:  pkgconfig(ldns)
BuildRequires:  pkgconfig(libbpf)
BuildRequires:  pkgconfig(libcfg) >= 3.1
BuildRequires:  pkgconfig(libcmap) >= 3.1
BuildRequires:  pkgconfig(libcpg) >= 3.1
BuildRequires:  pkgconfig(libcrypto) >= 3.0
BuildRequires:  pkgconfig(libcurl)
BuildRequires:  pkgconfig(libpq)
BuildRequires:  pkgconfig(libedit)
BuildRequires:  pkgconfig(libmicrohttpd)
BuildRequires:  pkgconfig(libnl-genl-3.0)
BuildRequires:  pkgconfig(libpcre2-8)
BuildRequires:  pkgconfig(libqb) >= 2.0
BuildRequires:  pkgconfig(libquorum) >= 3.1
BuildRequires:  pkgconfig(libssl) >= 3.0
BuildRequires:  pkgconfig(libsystemd)
BuildRequires:  pkgconfig(libvotequorum) >= 3.1
BuildRequires:  pkgconfig(libxml-2.0)
BuildRequires:  pkgconfig(zlib)

Requires:       holdfast-arbiter = %{version}-%{release}
Requires:       corosync >= 3.1
%if 0%{?suse_version}
Requires:       iproute2
Requires:       procps
%else
Requires:       iproute
Requires:       procps-ng
%endif
Requires:       psmisc
Requires(post): systemd
Recommends:     kmod
Recommends:     resource-agents
Recommends:     socat
Suggests:       (bird or frr)
Suggests:       conntrack-tools
Suggests:       holdfast-doc

%description
Holdfast keeps virtual IP addresses, load balancers and other services running
on two to thirty-two machines, and moves them when a machine fails. It uses
corosync, Pacemaker's CIB format, OCF resource agents, fence agents and the
language of the crm shell.

This package is for the nodes of a cluster.

%package arbiter
Summary:        Lock server and command line of Holdfast clusters
Suggests:       holdfast-doc

%description arbiter
When two nodes cannot reach each other, a lock server on a third machine
decides which one continues. One lock server serves thousands of clusters and
does not need corosync.

This package is all that the third machine needs. Nodes need it too.

%package doc
Summary:        Documentation of the Holdfast cluster manager
BuildArch:      noarch

%description doc
The manual of Holdfast. The manual pages are in the packages of the programs.

%package ansible
Summary:        Ansible role for Holdfast clusters
BuildArch:      noarch
Recommends:     ansible-core >= 2.14

%description ansible
The role installs, sets up, configures and upgrades a cluster. Install this
package on the machine that runs Ansible.

%prep
%if %{undefined built}
%setup -q
%endif

%build
%if %{undefined built}
# Red Hat has libmd only in EPEL.
%configure --without-libmd
%make_build
%endif

%install
%make_install %{?built:-C %{built}} docdir=%{docs} systemdunitdir=%{_unitdir} \
    zshcompletiondir=%{_datadir}/zsh/site-functions %{?pam_stack:pam_stack=%{pam_stack}}

# Installation enables and starts nothing: `holdfast setup' and `holdfast join' do that.
%post
systemd-sysusers holdfast.conf || :
systemd-tmpfiles --create holdfast-runner.conf || :
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    # An upgrade restarts the daemons. Their resources keep running.
    if [ "$1" -gt 1 ]; then %{_libexecdir}/holdfast/restart || :; fi
fi
# If Pacemaker's commands are enabled, add those that are new in this version.
if [ "$(readlink /usr/sbin/crm_mon)" = %{_libexecdir}/holdfast/compat/crm_mon ]; then
    %{_bindir}/holdfast tools on >/dev/null || :
fi

# holdfastd moves or stops its resources before the guard ends. The gates outlive the guard and are removed last.
%preun
if [ "$1" = 0 ]; then
    if [ -d /run/systemd/system ]; then systemctl stop %{node_units} || :; fi
    systemctl --quiet --no-reload disable %{node_units} || :
    %{_bindir}/holdfast tools off >/dev/null || :
    %{_libexecdir}/holdfast/holdfast-units clear >/dev/null 2>&1 || :
    %{_sbindir}/holdfast-guard --clear >/dev/null 2>&1 || :
fi

# The links were made by systemd-tmpfiles and `holdfast tools on'.
%postun
if [ "$1" = 0 ]; then
    find /usr/sbin/ -lname '%{_libexecdir}/holdfast/compat/*' -delete || :
    if [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi
fi

# The arbiter may run without systemd. After an upgrade, the new lock server continues the leases of the old one.
%post arbiter
if command -v systemd-sysusers >/dev/null; then
    systemd-sysusers holdfast-arbiter.conf || :
    systemd-tmpfiles --create holdfast-arbiter.conf || :
fi
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload || :
    systemctl try-restart holdfast-arbiterd.service || :
fi

%preun arbiter
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then
    systemctl stop holdfast-join.service holdfast-arbiterd.service || :
    systemctl --quiet --no-reload disable holdfast-arbiterd.service || :
fi

%postun arbiter
if [ "$1" = 0 ] && [ -d /run/systemd/system ]; then systemctl daemon-reload || :; fi

%files
%{_sbindir}/*
%exclude %{_sbindir}/holdfast-arbiterd
%{_libexecdir}/holdfast/*
%exclude %{_libexecdir}/holdfast/holdfast-endpoints
%exclude %{_libexecdir}/holdfast/holdfast-join
%{_unitdir}/*
%exclude %{_unitdir}/holdfast-arbiterd.service
%exclude %{_unitdir}/holdfast-join.service
%{_mandir}/man?/*
%exclude %{_mandir}/man5/holdfast-arbiter.conf.5*
%exclude %{_mandir}/man8/holdfast-arbiterd.8*
%exclude %{_mandir}/man8/holdfast.8*
%{_datadir}/holdfast
%dir /usr/lib/ocf
%dir /usr/lib/ocf/lib
%dir /usr/lib/ocf/resource.d
/usr/lib/ocf/lib/holdfast
/usr/lib/ocf/resource.d/holdfast
/usr/lib/firewalld/services/holdfast.xml
/usr/lib/firewalld/services/holdfast-gateway.xml
/usr/lib/pam.d/holdfast
/usr/lib/sysusers.d/holdfast.conf
/usr/lib/tmpfiles.d/holdfast-runner.conf

%files arbiter
%{_bindir}/holdfast
%{_sbindir}/holdfast-arbiterd
%dir %{_libexecdir}/holdfast
%{_libexecdir}/holdfast/holdfast-endpoints
%{_libexecdir}/holdfast/holdfast-join
%{_unitdir}/holdfast-arbiterd.service
%{_unitdir}/holdfast-join.service
%{_mandir}/man5/holdfast-arbiter.conf.5*
%{_mandir}/man8/holdfast-arbiterd.8*
%{_mandir}/man8/holdfast.8*
%{_datadir}/bash-completion
%{_datadir}/zsh
%dir /usr/lib/firewalld
%dir /usr/lib/firewalld/services
/usr/lib/firewalld/services/holdfast-arbiter.xml
/usr/lib/sysusers.d/holdfast-arbiter.conf
/usr/lib/tmpfiles.d/holdfast-arbiter.conf
%dir %{docs}
%license %{docs}/COPYING
%doc %{docs}/NEWS
%doc %{docs}/arbiter.conf.example

%files doc
%dir %{docs}
%doc %{docs}/*.md
%doc %{docs}/*.png
%doc %{docs}/internals

%files ansible
%dir %{_datadir}/ansible
%dir %{_datadir}/ansible/roles
%{_datadir}/ansible/roles/holdfast
