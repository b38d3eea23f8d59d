# Makefile.am - one make for the whole tree; each folder says what it builds in its own module.am.
ACLOCAL_AMFLAGS = -I m4
AM_CFLAGS = $(HF_CFLAGS)
# All programs share these flags, so that a source file used by several of them is compiled once.
AM_CPPFLAGS = -D_GNU_SOURCE -I$(srcdir) -I$(builddir) $(QB_CFLAGS) $(XML_CFLAGS) $(SSL_CFLAGS) $(MD_CFLAGS) \
    $(EDIT_CFLAGS) $(CURL_CFLAGS) $(SYSTEMD_CFLAGS) $(BPF_CFLAGS) $(WEB_CFLAGS) $(JANSSON_CFLAGS) \
    $(NL_CFLAGS) $(PCRE2_CFLAGS) $(PQ_CFLAGS) $(CMOCKA_CFLAGS) -DHF_WITH_WEB=$(WITH_WEB) -DHF_WITH_IPVS=$(WITH_IPVS) \
    -DHF_BINDIR='"$(bindir)"' -DHF_WEBDIR='"$(pkgdatadir)/web"' \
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
PHONY_TARGETS =
dist_man_MANS =
dist_doc_DATA =
internalsdir = $(docdir)/internals
dist_internals_DATA =
systemdunit_DATA =
dist_pkglibexec_SCRIPTS =
LOG_DRIVER_FLAGS =
sysusersdir = $(prefix)/lib/sysusers.d
dist_sysusers_DATA =
# The test scripts that depend on a part of the product read these.
AM_TESTS_ENVIRONMENT = export HOLDFAST_WITH_WEB=$(WITH_WEB) HOLDFAST_WITH_IPVS=$(WITH_IPVS);

%.service: %.service.in Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(SED) -e 's|@bindir[@]|$(bindir)|g' -e 's|@sbindir[@]|$(sbindir)|g' \
	    -e 's|@pkglibexecdir[@]|$(pkglibexecdir)|g' -e 's|@sysconfdir[@]|$(sysconfdir)|g' $< >$@.new && mv $@.new $@

include lib/module.am
include proto/module.am
include daemon/lease/module.am
include arbiter/module.am
include setup/module.am
# Everything that --enable-arbiter-only leaves out.
if NODE
include cib-schema/module.am
include daemon/cib/module.am
include daemon/operation/module.am
include daemon/sched/module.am
include daemon/transition/module.am
include daemon/node/module.am
include daemon/runner/module.am
include daemon/holdfastd/module.am
include daemon/copy/module.am
include daemon/guard/module.am
include daemon/guardd/module.am
include daemon/gate/module.am
include daemon/vrrp/module.am
include daemon/tickle/module.am
include agents/module.am
include daemon/checkd/module.am
include fence/module.am
include status/module.am
include cli/module.am
if WEB
include web/module.am
endif
include ansible/module.am
include debian/module.am
include rpm/module.am
include doc/module.am
include release/module.am
endif
include tests/module.am

if !HAVE_CMOCKA
# The variable keeps automake from taking this for a replacement of its own rule.
check_target = check-am
$(check_target): cmocka-missing
cmocka-missing:
	@echo "make check needs cmocka 1.1 or later, and configure did not find it." >&2
	@echo "hint: install libcmocka-dev (Debian, Ubuntu) or libcmocka-devel (RHEL, SLES), then run configure again" >&2
	@exit 1
endif

# A tar ball has all that git knows, so that tests/check works there as in a clone; its list of files is for the next one.
dist-hook:
	if [ -e $(srcdir)/.git ]; then git -C $(srcdir) ls-files >$(distdir)/files; else cp $(srcdir)/files $(distdir); fi
	tar -C $(srcdir) -cf - --ignore-failed-read -T $(distdir)/files | tar -C $(distdir) -xf -

# For programs that read the sources as the compiler does (tests/lint).
compile-flags:
	@printf '%s\n' $(DEFS) $(DEFAULT_INCLUDES) $(AM_CPPFLAGS) $(CPPFLAGS) -std=gnu11
.PHONY: compile-flags $(PHONY_TARGETS)
