# configure.ac - what Holdfast needs to be built, and the choices a builder has.
AC_PREREQ([2.69])
AC_INIT([holdfast], [0.4.0], [], [holdfast])
AC_CONFIG_SRCDIR([lib/error.h])
AC_CONFIG_AUX_DIR([build-aux])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects -Wall -Wno-portability parallel-tests no-dist-gzip dist-xz tar-ustar])
AM_SILENT_RULES([yes])
AC_PROG_CC
AC_SYS_LARGEFILE
AM_PROG_AR
AC_PROG_RANLIB
AC_PROG_SED
AC_PROG_LN_S
PKG_PROG_PKG_CONFIG

AC_ARG_ENABLE([werror],
    [AS_HELP_STRING([--enable-werror], [treat warnings as errors (the test suite does)])],
    [], [enable_werror=no])
AC_ARG_ENABLE([sanitizers],
    [AS_HELP_STRING([--enable-sanitizers], [build with AddressSanitizer and UndefinedBehaviorSanitizer])],
    [], [enable_sanitizers=no])
AC_ARG_ENABLE([arbiter-only],
    [AS_HELP_STRING([--enable-arbiter-only], [build only the lock server and `holdfast join', for an arbiter])],
    [], [enable_arbiter_only=no])
AC_ARG_ENABLE([web],
    [AS_HELP_STRING([--disable-web], [leave out the web interface, its API and `holdfast endpoints'])],
    [], [enable_web=yes])
AC_ARG_ENABLE([ipvs],
    [AS_HELP_STRING([--disable-ipvs], [leave out the IPVS load balancer, holdfast-checkd])],
    [], [enable_ipvs=yes])
AC_ARG_WITH([libmd],
    [AS_HELP_STRING([--without-libmd], [take hashes from libcrypto even if libmd is installed])],
    [], [with_libmd=check])
AS_IF([test "x$enable_arbiter_only" = xyes], [enable_web=no enable_ipvs=no with_libmd=no])
AM_CONDITIONAL([NODE], [test "x$enable_arbiter_only" != xyes])
AM_CONDITIONAL([WEB], [test "x$enable_web" != xno])
AM_CONDITIONAL([IPVS], [test "x$enable_ipvs" != xno])

HF_CFLAGS="-std=gnu11 -Wall -Wextra -Wformat=2 -Wstrict-prototypes -Wmissing-prototypes -Wshadow -Wvla -Wno-unused-parameter"
AS_IF([test "x$enable_werror" = xyes], [HF_CFLAGS="$HF_CFLAGS -Werror"])
# glibc warns about _FORTIFY_SOURCE without optimization, and the compiler about a second definition.
AC_COMPILE_IFELSE([AC_LANG_PROGRAM([[
#if defined _FORTIFY_SOURCE || !defined __OPTIMIZE__
#error leave it
#endif]])], [hf_fortify=" -D_FORTIFY_SOURCE=2"], [hf_fortify=])
AS_IF([test "x$enable_sanitizers" = xyes],
    [HF_CFLAGS="$HF_CFLAGS -fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer"],
    [HF_CFLAGS="$HF_CFLAGS$hf_fortify -fstack-protector-strong"])
AC_SUBST([HF_CFLAGS])

# On a 32-bit machine, times after 2038 need this.  No time_t is passed to any library but the C library.
AC_COMPILE_IFELSE([AC_LANG_PROGRAM([[#include <time.h>]], [[char fits[sizeof(time_t) >= 8 ? 1 : -1]; (void)fits;]])],
    [], [AC_DEFINE([_TIME_BITS], [64], [Use a 64-bit time_t.])])

# Every build, including an arbiter's.  doc/internals/portability.md lists these versions.
PKG_CHECK_MODULES([QB], [libqb >= 2.0])
PKG_CHECK_MODULES([SSL], [libssl >= 3.0 libcrypto >= 3.0])
hf_libmd=no
AS_IF([test "x$with_libmd" != xno], [PKG_CHECK_MODULES([MD], [libmd >= 1.0], [hf_libmd=yes], [hf_libmd=no])])
AS_IF([test "x$with_libmd$hf_libmd" = xyesno], [AC_MSG_ERROR([--with-libmd was given, but libmd was not found])])
AS_IF([test "x$hf_libmd" = xno],
    [MD_LIBS=`$PKG_CONFIG --libs libcrypto`
     AC_DEFINE([HF_HASH_BY_OPENSSL], [1], [Take hashes from libcrypto instead of libmd.])])
PKG_CHECK_MODULES([CMOCKA], [cmocka >= 1.1], [hf_cmocka=yes],
    [hf_cmocka=no
     AC_MSG_NOTICE([cmocka was not found; only `make check' needs it])])
AM_CONDITIONAL([HAVE_CMOCKA], [test "x$hf_cmocka" = xyes])
# cmocka 2 deprecates assert_in_range(), and cmocka 1.1 lacks its successor.
AS_IF([test "x$hf_cmocka" = xyes], [CMOCKA_CFLAGS="$CMOCKA_CFLAGS -DCMOCKA_DISABLE_DEPRECATION_WARNINGS"])

AC_ARG_VAR([BPF_CLANG], [clang with a BPF target, which compiles the gate])
AS_IF([test "x$enable_arbiter_only" != xyes], [
    PKG_CHECK_MODULES([XML], [libxml-2.0 >= 2.9.10])
    AC_SEARCH_LIBS([uncompress], [z], [], [AC_MSG_ERROR([zlib and its header files are needed])])
    PKG_CHECK_MODULES([COROSYNC], [libcpg >= 3.1 libquorum >= 3.1 libcmap >= 3.1 libcfg >= 3.1 libvotequorum >= 3.1])
    PKG_CHECK_MODULES([EDIT], [libedit])
    PKG_CHECK_MODULES([CURL], [libcurl >= 7.74])
    PKG_CHECK_MODULES([PQ], [libpq >= 13])
    PKG_CHECK_MODULES([SYSTEMD], [libsystemd >= 240])
    PKG_CHECK_MODULES([BPF], [libbpf >= 0.5])
    AC_CHECK_PROGS([BPF_CLANG], [clang clang-19 clang-16 clang-15 clang-14])
    AS_IF([test -z "$BPF_CLANG"], [AC_MSG_ERROR([clang is needed to compile daemon/guardd/gate.bpf.c for BPF])])
    AC_CHECK_PROGS([LLVM_STRIP], [llvm-strip llvm-strip-19 llvm-strip-16 llvm-strip-15 llvm-strip-14], [:])
    # Where <asm/types.h> is, which clang for BPF does not know.
    hf_asm=`echo '#include <asm/types.h>' | $CC $CPPFLAGS -E - | $SED -n 's|^# .* "\(.*\)/asm/types.h".*|\1|p' | head -n 1`
    BPF_CPPFLAGS="${hf_asm:+-I$hf_asm} $BPF_CFLAGS"
])
AC_SUBST([BPF_CPPFLAGS])

AS_IF([test "x$enable_web" != xno], [
    PKG_CHECK_MODULES([JANSSON], [jansson >= 2.11])
    PKG_CHECK_MODULES([WEB], [libmicrohttpd >= 0.9.72 ldns >= 1.7.1])
    # PAM's pkg-config file is missing on some systems, and on others it asks for libaudit's without need.
    AC_CHECK_HEADER([security/pam_appl.h], [WEB_LIBS="$WEB_LIBS -lpam"],
        [AC_MSG_ERROR([PAM's header files are needed, or --disable-web])])
    AC_SUBST([WITH_WEB], [1])
], [WITH_WEB=0])

AS_IF([test "x$enable_ipvs" != xno], [
    PKG_CHECK_MODULES([NL], [libnl-genl-3.0 >= 3.5])
    PKG_CHECK_MODULES([PCRE2], [libpcre2-8 >= 10.34])
    AC_SUBST([WITH_IPVS], [1])
], [WITH_IPVS=0])

AC_ARG_WITH([ocfdir],
    [AS_HELP_STRING([--with-ocfdir=DIR], [where OCF resource agents live @<:@/usr/lib/ocf@:>@])],
    [], [with_ocfdir=/usr/lib/ocf])
AC_SUBST([ocfdir], [$with_ocfdir])
AC_ARG_WITH([systemdunitdir],
    [AS_HELP_STRING([--with-systemdunitdir=DIR], [where systemd units go @<:@PREFIX/lib/systemd/system@:>@])],
    [], [with_systemdunitdir='${prefix}/lib/systemd/system'])
AC_SUBST([systemdunitdir], [$with_systemdunitdir])
# Debian's zsh looks for completions in a folder of its own.
AS_IF([test -e /etc/debian_version], [zsh_folder=vendor-completions], [zsh_folder=site-functions])
AC_SUBST([zshcompletiondir], ['${datadir}/zsh/'$zsh_folder])

# The configuration is in /etc/holdfast whatever the prefix, unless --sysconfdir says otherwise. The first release looked below
# the prefix: a machine that was configured there goes on so.
AS_IF([test "x$sysconfdir" = 'x${prefix}/etc'],
    [AS_IF([test "x$prefix" = xNONE], [hf_former=$ac_default_prefix/etc], [hf_former=$prefix/etc])
     AS_IF([test -e "$hf_former/holdfast/guard.conf"],
         [AC_MSG_NOTICE([$hf_former/holdfast/guard.conf is there and goes on to be read, not /etc/holdfast/guard.conf])],
         [sysconfdir=/etc])])

AC_CONFIG_FILES([Makefile])
AC_OUTPUT
