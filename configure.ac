# configure.ac - what Holdfast needs to be built, and the choices a builder has.
AC_PREREQ([2.71])
AC_INIT([holdfast], [0.3.0], [], [holdfast])
AC_CONFIG_SRCDIR([lib/error.h])
AC_CONFIG_AUX_DIR([build-aux])
AM_INIT_AUTOMAKE([1.16 foreign subdir-objects -Wall -Wno-portability parallel-tests no-dist-gzip dist-xz])
AM_SILENT_RULES([yes])
AC_PROG_CC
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

HF_CFLAGS="-std=gnu11 -Wall -Wextra -Wformat=2 -Wstrict-prototypes -Wmissing-prototypes -Wshadow -Wvla -Wno-unused-parameter"
AS_IF([test "x$enable_werror" = xyes], [HF_CFLAGS="$HF_CFLAGS -Werror"])
AS_IF([test "x$enable_sanitizers" = xyes],
    [HF_CFLAGS="$HF_CFLAGS -fsanitize=address,undefined -fno-sanitize-recover=undefined -fno-omit-frame-pointer"],
    [HF_CFLAGS="$HF_CFLAGS -D_FORTIFY_SOURCE=2 -fstack-protector-strong"])
AC_SUBST([HF_CFLAGS])

PKG_CHECK_MODULES([QB], [libqb >= 2.0])
PKG_CHECK_MODULES([XML], [libxml-2.0 >= 2.9.10])
AC_SEARCH_LIBS([uncompress], [z], [], [AC_MSG_ERROR([zlib is needed (Debian: zlib1g-dev)])])
PKG_CHECK_MODULES([COROSYNC], [libcpg >= 3.1 libquorum >= 3.1 libcmap >= 3.1 libcfg >= 3.1 libvotequorum >= 3.1])
PKG_CHECK_MODULES([EDIT], [libedit])
PKG_CHECK_MODULES([MD], [libmd >= 1.0])
PKG_CHECK_MODULES([SSL], [libssl >= 3.0 libcrypto >= 3.0])
PKG_CHECK_MODULES([PCRE2], [libpcre2-8 >= 10.34])
PKG_CHECK_MODULES([CURL], [libcurl >= 7.84])
PKG_CHECK_MODULES([JANSSON], [jansson >= 2.11])
PKG_CHECK_MODULES([WEB], [libmicrohttpd >= 0.9.75 ldns >= 1.8 pam])
PKG_CHECK_MODULES([SYSTEMD], [libsystemd >= 240])
PKG_CHECK_MODULES([BPF], [libbpf >= 1.1])
AC_ARG_VAR([BPF_CLANG], [clang with a BPF target, which compiles the gate])
AC_CHECK_PROGS([BPF_CLANG], [clang clang-19 clang-16 clang-15 clang-14])
AS_IF([test -z "$BPF_CLANG"], [AC_MSG_ERROR([clang is needed to compile daemon/guardd/gate.bpf.c for BPF])])
AC_CHECK_PROGS([LLVM_STRIP], [llvm-strip llvm-strip-19 llvm-strip-16 llvm-strip-15 llvm-strip-14], [:])
# Where <asm/types.h> is, which clang for BPF does not know.
BPF_CPPFLAGS="-I/usr/include/`$CC -print-multiarch 2>/dev/null`"
AC_SUBST([BPF_CPPFLAGS])
PKG_CHECK_MODULES([NL], [libnl-genl-3.0 >= 3.5])
PKG_CHECK_MODULES([CMOCKA], [cmocka >= 1.1])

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
