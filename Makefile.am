# Makefile.am - one make for the whole tree; each folder says what it builds in its own module.am.
ACLOCAL_AMFLAGS = -I m4
AM_CFLAGS = $(HF_CFLAGS)
AM_CPPFLAGS = -D_GNU_SOURCE -I$(srcdir) -I$(builddir) $(QB_CFLAGS) $(XML_CFLAGS) \
    -DHF_SBINDIR='"$(sbindir)"' -DHF_LIBEXECDIR='"$(libexecdir)/holdfast"' \
    -DHF_SCHEMADIR='"$(pkgdatadir)/schema"' -DHF_STATEDIR='"$(localstatedir)/lib/holdfast"' \
    -DHF_SYSCONFDIR='"$(sysconfdir)"' -DHF_OCF_ROOT='"$(ocfdir)"' -DHF_VERSION='"$(PACKAGE_VERSION)"' -DHF_RUNDIR='"/run/holdfast"'

bin_PROGRAMS =
sbin_PROGRAMS =
pkglibexecdir = $(libexecdir)/holdfast
pkglibexec_PROGRAMS =
noinst_LIBRARIES =
noinst_PROGRAMS =
check_PROGRAMS =
check_LIBRARIES =
TESTS =
EXTRA_DIST = autogen.sh README.md COPYING .clang-format .clang-tidy .shellcheckrc
CLEANFILES =
BUILT_SOURCES =
dist_man_MANS =
dist_doc_DATA =
systemdunit_DATA =
dist_pkglibexec_SCRIPTS =
LOG_DRIVER_FLAGS =

include lib/module.am
include cib-schema/module.am
include daemon/cib/module.am
include daemon/operation/module.am
include daemon/sched/module.am
include daemon/transition/module.am
include daemon/node/module.am
include daemon/runner/module.am
include daemon/holdfastd/module.am
include daemon/copy/module.am
include daemon/lease/module.am
include daemon/guard/module.am
include daemon/guardd/module.am
include daemon/vrrp/module.am
include arbiter/module.am
include agents/module.am
include agents/ipvs/module.am
include fence/module.am
include cli/module.am
include setup/module.am
include web/module.am
include debian/module.am
include rpm/module.am
include doc/module.am
include tests/module.am

# A tar ball has all that git knows, so that tests/check works there as in a clone; its list of files is for the next one.
dist-hook:
	if [ -e $(srcdir)/.git ]; then git -C $(srcdir) ls-files >$(distdir)/files; else cp $(srcdir)/files $(distdir); fi
	tar -C $(srcdir) -cf - --ignore-failed-read -T $(distdir)/files | tar -C $(distdir) -xf -

# For programs that read the sources as the compiler does (tests/lint).
compile-flags:
	@printf '%s\n' $(DEFS) $(DEFAULT_INCLUDES) $(AM_CPPFLAGS) $(CPPFLAGS) $(SYSTEMD_CFLAGS) $(NL_CFLAGS) $(WEB_CPPFLAGS) -std=gnu11
.PHONY: compile-flags
