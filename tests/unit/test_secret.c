/* test_secret.c - unit tests of lib/secret.h: recognizing secrets and removing them from text. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "lib/secret.h"
#include "lib/xml.h"

static void names_tell(void **state)
{
    static const char *const secret[] = {
        "passwd",       "password",   "ipmi_password", "PASSWORD",  "client_secret",  "auth_token",
        "key",          "api_key",    "apikey",        "community", "trap_community", "passphrase",
        "admin_passwd", "secret_key", "auth_pass",     "dbpass",    "MYSQL_PWD"};
    static const char *const plain[] = {"password_file", "passwd_script", "keyfile",  "ip",
                                        "token_timeout", "monitor",       "keyboard", "transition-key",
                                        "tokenize_path", "bypass",        "valkey"};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(secret); i++)
        if (!hf_secret_name(secret[i]))
            fail_msg("%s is a secret", secret[i]);
    for (size_t i = 0; i < HF_ARRAY_LENGTH(plain); i++)
        if (hf_secret_name(plain[i]))
            fail_msg("%s is no secret", plain[i]);
}

static void no_text_has_them(void **state)
{
    static const struct {
        const char *text, *masked;
    } cases[] = {
        {"check=\"mysql user a password b primary\"", "check=\"mysql user a password ****** primary\""},
        {"check=\"redis password \\\"a b\\\" primary\"", "check=\"redis password \\\"******\\\" primary\""},
        {"<nvpair name=\"check\" value=\"postgres password=&quot;a b&quot; tls\"/>",
         "<nvpair name=\"check\" value=\"postgres password=&quot;******&quot; tls\"/>"},
        {"check mysql password-file /a\nwrong password for b",
         "check mysql password-file /a\nwrong password for b"},
        {"params ip=10.0.0.1 password=hunter2 user=x", "params ip=10.0.0.1 password=****** user=x"},
        {"params password=\"two words\" user=x", "params password=\"******\" user=x"},
        {"resource param db set password hunter2", "resource param db set password ******"},
        {"fence_ipmilan --password hunter2 -v", "fence_ipmilan --password ****** -v"},
        {"--password=hunter2", "--password=******"},
        {"<nvpair id=\"a-password\" name=\"password\" value=\"hunter2\"/> x",
         "<nvpair id=\"a-password\" name=\"password\" value=\"******\"/> x"},
        {"<nvpair value='hunter2' name='password'/>", "<nvpair value='******' name='password'/>"},
        {"{\"password\": \"hunter2\", \"ip\": \"1\"}", "{\"password\": \"******\", \"ip\": \"1\"}"},
        {"totem {\n    token: 3000\n    key: hunter2\n}", "totem {\n    token: 3000\n    key: ******\n}"},
        {"cannot open http://me:hunter2@db:80/x", "cannot open http://me:******@db:80/x"},
        {"refused: wrong key: unknown cluster", "refused: wrong key: unknown cluster"},
        {"the password was refused", "the password was refused"},
        {"password_file=/etc/secret", "password_file=/etc/secret"},
        {"password=", "password="},
        {"version=2 auth_pass=abc vrid=1", "version=2 auth_pass=****** vrid=1"},
        {"password=it's<b>x a", "password=****** a"},
        {"check=\"http / header \\\"Authorization: Bearer a b\\\" every 2s\"",
         "check=\"http / header \\\"Authorization: ******\\\" every 2s\""},
        {"check=\"http / HEADER=\\\"x-api-key:a\\\\\\\"b\\\" header \\\"Accept: text/html\\\"\"",
         "check=\"http / HEADER=\\\"x-api-key:******\\\" header \\\"Accept: text/html\\\"\""},
        {"value=\"http / header &quot;Cookie: a=b; c=d&quot; tls\"",
         "value=\"http / header &quot;Cookie: ******&quot; tls\""},
        {"check http / header Proxy-Authorization: Basic YTpi every 2s",
         "check http / header Proxy-Authorization: ******"},
        {"header 'Authorization Bearer abc', expected a line",
         "header 'Authorization ******', expected a line"},
        {"check=\"tcp send \\\"AUTH abc%0d%0a\\\" expect OK\"",
         "check=\"tcp send \\\"AUTH ******\\\" expect OK\""},
        {"check=\"MySQL user a\n PASSWORD b\\\\ c\"", "check=\"MySQL user a\n PASSWORD ******\""},
        {"curl -H 'X-Auth: abc' -u me:abc http://h/?token=abc",
         "curl -H 'X-Auth: ******' -u me:****** http://h/?token=******"},
        {"redis://:a/b@c@db/0 and https://me@example.org:abc@[::1]/a@b",
         "redis://:******@db/0 and https://me@example.org:******@[::1]/a@b"},
        {"http://db:80/a@b http://[::1]/a@b", "http://db:80/a@b http://[::1]/a@b"},
        {"Clone Set: tokens-clone [tokens]:", "Clone Set: tokens-clone [tokens]:"},
        {"api-key: Started n1", "api-key: Started n1"},
        {"auth_pass: expected a password of at most 8 characters",
         "auth_pass: expected a password of at most 8 characters"},
        {"postgres  failed: password authentication failed",
         "postgres  failed: password authentication failed"},
        {"holdfast resource param power set password VALUE",
         "holdfast resource param power set password VALUE"},
        {"backup FILE [--passphrase FILE]", "backup FILE [--passphrase FILE]"},
        {"", ""},
    };

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *masked = hf_secret_masked(cases[i].text);

        assert_string_equal(masked, cases[i].masked);
    }
}

static void nor_have_words(void **state)
{
    char set[] = "set", name[] = "password", value[] = "two words", assigned[] = "token=a b c",
         other[] = "ip=1 2";
    char *words[] = {set, name, value, assigned, other};
    struct hf_buf out = {0};

    hf_secret_put_words(&out, HF_ARRAY_LENGTH(words), words);
    assert_string_equal(hf_buf_text(&out), "set password ****** token=****** ip=1 2");
    hf_buf_free(&out);
}

static void the_values_of_a_process_are_its_own(void **state)
{
    static const struct {
        const char *given, *shown;
    } cases[] = {{"resource param db set pin 1234", "resource param db set pin ****"},
                 {"configure primitive db pgsql params pin=1 op monitor",
                  "configure primitive db pgsql params pin=* op monitor"},
                 {"crm_resource -r db -p passwd -v geheim", "crm_resource -r db -p passwd -v ******"},
                 {"crm_attribute -n x -vgeheim --node n1", "crm_attribute -n x -v****** --node n1"},
                 {"attrd_updater -n x --update=geheim -q", "attrd_updater -n x --update=****** -q"},
                 {"cibadmin -R -X <nvpair/>", "cibadmin -R -X *********"},
                 {"x --password geheim --wait=30", "x --password ****** --wait=30"},
                 {"holdfast join --json NODE@a/7kqm3", "holdfast join --json NODE@a/*****"},
                 {"x to http://a:geheim@b header Cookie:a", "x to http://a:******@b header Cookie:*"},
                 {"x --update-all --version", "x --update-all --version"}};

    for (size_t i = 0; i < HF_ARRAY_LENGTH(cases); i++) {
        HF_CLEANUP(hf_freep) char *text = hf_strdup(cases[i].given), *shown = hf_strdup("");
        char *words[16], *rest = text, *word, **copy;
        int count = 0;

        while ((word = strsep(&rest, " ")) != NULL)
            words[count++] = word;
        copy = hf_secret_take_words(count, words);
        assert_null(copy[count]);
        assert_non_null(strstr(cases[i].given, copy[count - 1]));
        for (int k = 0; k < count; k++) {
            char *longer = hf_asprintf("%s%s%s", shown, k > 0 ? " " : "", words[k]);

            free(shown);
            shown = longer;
        }
        assert_string_equal(shown, cases[i].shown);
        free(copy);
    }
}

static void known_values_are_erased(void **state)
{
    char text[] = "login with hunter2 failed: hunter2", own[] = "a b a";

    hf_secret_erase(text, "hunter2");
    assert_string_equal(text, "login with ******* failed: *******");
    hf_secret_erase(own, "a");
    assert_string_equal(own, "a b a");
}

static void secrets_within_a_parameter_are_erased(void **state)
{
    char text[] = "no login for admin with hunter2 or t0ken";

    hf_secret_erase_parameter(text, "url", "https://admin:hunter2@db/");
    hf_secret_erase_parameter(text, "header", "Accept: login\r\nAuthorization: Bearer t0ken\r\n");
    assert_string_equal(text, "no login for admin with ******* or *****");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names_tell),
        cmocka_unit_test(no_text_has_them),
        cmocka_unit_test(nor_have_words),
        cmocka_unit_test(the_values_of_a_process_are_its_own),
        cmocka_unit_test(known_values_are_erased),
        cmocka_unit_test(secrets_within_a_parameter_are_erased),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
