# shellcheck shell=sh disable=SC2154
# nginx-files.sh - finds the files that nginx's configuration uses (POSIX sh; sourced by the agent nginx).

configurations() { printf '%s\n' "$OCF_RESKEY_config"; }

# Prints `file NAME` for the configuration and its includes, `read NAME` for other files that nginx loads, such as
# certificates and keys, and `pid VALUE` and `daemon VALUE`.  Relative names start at the main file's directory.
# `consult NAME` is a file that nginx reads for each request, and `directory NAME` is where a wildcard looks.
# `server` stands for such a block.
survey() {
    awk -v main="$OCF_RESKEY_config" '
        function absolute(name) {
            gsub(/["\047]/, "", name)
            return name ~ /^\// ? name : folder name
        }
        # The shell expands the wildcards.  All other special characters are escaped.
        function include(pattern, depth,    command, found, names, count, i) {
            if (pattern !~ /[*?[]/) {
                take(pattern, depth)
                return
            }
            found = pattern
            sub(/[^\/]*[*?[].*/, "", found)
            print "directory " found
            gsub(/[^A-Za-z0-9_.\/*?\[\]-]/, "\\\\&", pattern)
            command = "ls -d " pattern " 2>/dev/null"
            while ((command | getline found) > 0) names[++count] = found
            close(command)
            for (i = 1; i <= count; i++) take(names[i], depth)
        }
        function take(name, depth,    line, text, directive, count, word, i, j, n) {
            print "file " name
            while ((getline line <name) > 0) {
                sub(/^[ \t]*#.*/, "", line)
                sub(/[ \t]#.*/, "", line)
                text = text " " line
            }
            close(name)
            count = split(text, directive, /[;{}]/)
            for (i = 1; i <= count; i++) {
                n = split(directive[i], word)
                if (word[1] == "include" && depth < 10)
                    include(absolute(word[2]), depth + 1)
                else if (word[1] == "auth_basic_user_file")
                    print "consult " absolute(word[2])
                else if (word[1] == "server" && n == 1)
                    print "server"
                else if (word[1] == "pid" || word[1] == "daemon")
                    print word[1] " " word[2]
                else if (word[1] ~ /(certificate|certificate_key|_crl|_dhparam|_password_file|_ticket_key|_stapling_file)$/ ||
                         word[1] ~ /^(js_import|js_include|geoip_[a-z]+)$/)
                    for (j = 2; j <= n; j++) print "read " absolute(word[j])
            }
        }
        BEGIN {
            folder = main
            sub(/[^\/]*$/, "", folder)
            take(main, 0)
        }'
}

# Lists the files whose changes trigger a reload.
watched() {
    survey | sed -n 's/^file //p; s/^read //p'
    # Word splitting and globbing are intended.
    for name in $OCF_RESKEY_watch; do printf '%s\n' "$name"; done
}

used() {
    survey | sed -n 's/^file //p; s/^read //p; s/^consult //p'
    for name in $OCF_RESKEY_watch; do printf '%s\n' "$name"; done
}

# Prints the value of a top-level directive: pid or daemon.
main_directive() { survey | sed -n "s/^$1 //p" | tail -n 1; }
