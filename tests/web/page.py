"""page.py - the page in Chromium, as a person uses it."""
import json
import os
import re
import shutil

from selenium import webdriver
from selenium.webdriver import ActionChains, Keys
from selenium.webdriver.chrome.service import Service

from common import ADDRESS, ONE, TWO, VIP, ask, check, equal, holdfast, lab, on, owners, power_on, server_refuses, story, within

options = webdriver.ChromeOptions()
options.accept_insecure_certs = True
options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
for flag in "headless disable-gpu disable-quic no-first-run disable-background-networking disable-component-update disable-sync no-proxy-server hide-scrollbars".split():
    options.add_argument("--" + flag)
options.add_argument("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 10.77.0.*")
if os.geteuid() == 0:
    options.add_argument("--no-sandbox")
browser = webdriver.Chrome(service=Service(shutil.which("chromedriver")), options=options)
script = browser.execute_script


def text(selector):
    return lambda: script("return document.querySelector(arguments[0])?.innerText ?? ''", selector)


def screen(width, height, scheme="light"):
    browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600})
    browser.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [{"name": "prefers-color-scheme", "value": scheme}]})


def picture(name):
    browser.save_screenshot(os.path.join(os.environ.get("WEB_PICTURES") or os.environ["TMPDIR"], name + ".png"))


def keys(*typed):
    ActionChains(browser).send_keys(*typed).perform()


def press(selector):
    """Activates an element using only the keyboard."""
    for _ in range(120):
        if script("return document.activeElement.matches(arguments[0])", selector):
            return keys(Keys.ENTER)
        keys(Keys.TAB)
    check(f"Tab reaches {selector}", False, text("body")())


def log_in(user, password):
    within(20, "the user's field has the focus", lambda: script("return document.activeElement.name"), "user")
    keys(user, Keys.TAB, password, Keys.ENTER)


def served_by():
    return set(on("client", f"for i in 1 2 3 4; do curl -sm 5 http://{VIP}/; echo; done").stdout.split())


def first_look():
    story("the first look at a running cluster")
    screen(1600, 1200)
    browser.get(home)
    within(30, "it has the command's verdict", text("h1"), lambda shown: shown == "Cluster lab is " + json.loads(holdfast("--json status"))["verdict"])
    within(60, "the arbiter is named", text("#verdict"), r"online · arbiter (arb|10.77.0.200)\S* is reachable · coordinator")
    within(30, "and is live", text("#link"), "^live$")
    within(10, "who has the address, by which lock and lease", text("#addresses"), rf"{VIP}.*{owner}\s+term \d+\s+1000 ms")
    within(30, "what follows if that node dies", text("#services tfoot"), f"vip moves to {other}")
    within(30, "the servers of both balancers", text("#servers"), r"IPVS · 2 of 2.*HAProxy · 2 of 2")
    within(30, "clients of the other node's HAProxy are counted", lambda: (served_by(), text("#servers tbody:last-child")())[1], r"\t1\t\d+\t[1-9]")
    within(30, "the story", text("#story"), "changed the configuration: configure primitive db")
    within(30, "it is one screen", lambda: script("let all = document.documentElement; return [all.scrollWidth, all.scrollHeight]"), [1600, 1200])
    equal("nothing came from another host", [], script("return performance.getEntriesByType('resource').map(e => e.name).filter(n => !n.startsWith(origin))"))
    equal("the browser has no complaint", [], browser.get_log("browser"))
    picture("healthy")
    press("a[href='/explain?resource=db']")
    within(20, "why a resource is where it is", text("dialog[open]"), "holdfast explain db.*stickiness")
    keys(Keys.ESCAPE)
    press(f"a[href='/what-if?node={owner}']")
    within(20, "what if, step by step", text("dialog[open]"), f"promote vip on {other}")
    keys(Keys.ESCAPE)

    story("on a phone, in the dark")
    screen(360, 1300, "dark")
    within(5, "nothing is wider than the screen", lambda: script("return [...document.querySelectorAll('html, .scroll')].filter(e => e.scrollWidth > e.clientWidth || e.clientWidth > 360).length"), 0)
    equal("it is dark", "rgb(17, 21, 26)", script("return getComputedStyle(document.body).backgroundColor"))
    picture("phone")
    screen(1600, 1200)


def drain():
    story("a drain, by the keyboard")
    press(f"a[href^='/do/haproxy/drain'][href$='{ONE}:80']")
    within(20, "it needs a login", text("dialog[open]"), "needs a login")
    log_in("anna", "wrong")
    within(30, "a wrong password is refused", text("[role=alert]"), "Login refused")
    log_in("anna", "anna & co")
    within(30, "the right one leads to the command", text("main"), f"as anna.*holdfast haproxy drain servers/{ONE}:80 haproxy.*no new clients")
    equal("which has not run yet", {ONE, TWO}, served_by())
    press("button.primary")
    within(40, "clients go to the other server", served_by, {TWO})
    within(30, "the page shows it", text("#servers"), "draining")
    within(30, "and who did it", text("#story"), "anna changed the configuration: haproxy drain")
    press("a[href^='/do/haproxy/ready']")
    within(20, "the way back", text("dialog[open]"), "holdfast haproxy ready")
    press("dialog button.primary")
    within(40, "both serve again", served_by, {ONE, TWO})
    within(20, "the dialog has gone", text("dialog[open]"), "^$")
    press(f"a[href='/do/node/standby?node={owner}']")
    within(20, "a standby says first what would move", text("dialog[open]"), f"holdfast node standby {owner}.*vip moves to {other}")
    picture("action")
    keys(Keys.ENTER)
    within(10, "a second Enter is Back", text("dialog[open]"), "^$")
    equal("and nothing has moved", [owner], owners())


def power_off():
    story("a power-off, seen live")
    script("window.sameDocument = true")
    server_refuses(TWO)
    lab("off", owner)
    within(30, "the node is named", text("#troubles"), f"{owner} is (offline|lost)")
    within(30, "the address is at the other one, after so many ms", text("#addresses"), rf"{other}\s+term \d+\s+1000 ms\s+\d+ ms")
    within(10, "what ran there is down until it may be taken over", text("main"), "^Cluster lab is down.*db is")
    equal("as it is on the machine", [other], owners())
    within(30, "the next death would stop everything", text("#services tfoot"), "everything stops")
    within(30, "a dead server has its reason", text("#servers"), "Connection refused.*HAProxy · 1 of 2")
    within(30, "the story has it", text("#story"), f"{VIP} moved from {owner} to {other}")
    check("without a reload", script("return window.sameDocument"))
    within(60, "after the takeover, the cluster is only degraded", text("h1"), "^Cluster lab is degraded")
    screen(1600, 1220)
    script("document.activeElement.blur()")
    picture("trouble")
    server_refuses(TWO, False)

    story("no quorum")
    lab("off", "arb")
    within(40, "the page says so", text("main"), "^Cluster lab is down.*no quorum")
    within(20, "only once", lambda: text("#troubles")(), lambda shown: shown.count("no quorum") == 1)
    within(20, "the health route agrees", lambda: ask("/api/v1/health", other), lambda got: (got.status, got.json["verdict"]) == (503, "down"))
    press(f"a[href^='/do/node/maintenance?node={other}']")
    within(20, "an action is refused, with the reason", text("dialog[open]"), "Refused.*no quorum")
    keys(Keys.ESCAPE)
    lab("on", "arb")
    power_on(owner)

    story("the node that serves the page is unreachable")
    lab("cut", other, "client")
    within(20, "the page does not pass for live", text("#link"), "this node has been unreachable")
    within(5, "and withdraws its verdict", lambda: browser.title + text("h1")(), "^Status unknown.*Status unknown$")
    picture("stale")
    lab("heal")
    within(40, "and comes back by itself", text("#link"), "^live$")
    within(60, "with a verdict", text("h1"), "^Cluster lab is ")

    story("the node's holdfastd has died")
    on(other, "pkill -KILL -x holdfastd")
    within(30, "the page withdraws its verdict", text("#verdict"), "^Status unknown.*holdfastd")
    check("the health route fails", ask("/api/v1/health", other).status >= 500)
    lab("start", other, "holdfastd")
    within(60, "the verdict returns", text("h1"), "^Cluster lab is ")


def hostile_text():
    story("text that looks like HTML")
    markup = "<img src=x onerror=alert(1)></li><script>window.ran=1</script>"
    holdfast(f"resource ban db n1 --for 1h --reason '{markup}'")
    holdfast(f"configure primitive odd ocf:holdfast:haproxy params config='/{markup.replace(' ', '/')}'")
    within(30, "a user's stays text", text("#troubles"), re.escape(markup))
    within(60, "an agent's, too", text("#troubles"), "odd is not running.*<img/src=x/onerror")
    equal("nothing of it is an element", 0, script("return document.querySelectorAll('main img, main script').length"))
    holdfast("--wait=60 --force configure delete odd cli-ban-db-on-n1")

    story("a session that has ended")
    on(other, "touch -d '9 hours ago' /run/holdfast/web/session-*")
    within(30, "the open page says so", text("main"), "Your session has ended")


def without_script():
    story("without JavaScript")
    browser.execute_cdp_cmd("Emulation.setScriptExecutionDisabled", {"value": True})
    within(60, "the page is whole", lambda: (browser.get(home), text("main")())[1], "has the address.*vip moves to.*HAProxy · 2 of 2")
    equal("and does not claim to be live", "", text("#link")())
    press("a[href='/explain?resource=db']")
    within(20, "its links are pages", text("h1"), "Placement of db")


try:
    (owner,) = owners()
    holdfast(f"--wait=90 resource move db {owner}")
    holdfast("--wait=90 resource clear db")
    (other,) = set(ADDRESS) - {owner}
    home = f"https://{ADDRESS[other]}:7480/"
    for part in first_look, drain, power_off, hostile_text, without_script:
        part()
finally:
    browser.quit()
