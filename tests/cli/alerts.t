An alert that cannot work causes a warning when it is created.
$ holdfast configure alert a /nonexistent/agent
holdfast: warning: alert a: /nonexistent/agent does not exist on this node
hint: install the program on every node, then run 'holdfast alert test'
Created alert a.
$ holdfast configure alert b https://chat.example.com/hooks/secret
holdfast: warning: alert b: a URL is not a program, so the alert cannot run
hint: to post to a URL, run 'holdfast configure alert ID webhook to URL'
Created alert b.
$ holdfast configure alert c mail to ops@example.com
holdfast: warning: alert c: mail is not smtp, webhook or an absolute path
hint: install the program on every node, then run 'holdfast alert test'
Created alert c.
$ holdfast configure alert d webhook attributes template=slak to chat.example.com
holdfast: warning: alert d: the template is unknown
hint: use json, slack, or a JSON document with {{text}}
holdfast: warning: alert d: a recipient is not a URL
hint: begin it with https:// or http://
Created alert d.
$ holdfast configure alert e smtp
holdfast: warning: alert e: it has no recipient
hint: add 'to ADDRESS'
Created alert e.
$ holdfast configure alert f webhook attributes 'template={"content": "{{subject}}"}' to 'https://chat.example.com/x?key=1&b=2'
Created alert f.
$ holdfast configure show f
alert f webhook \
	attributes template="{\"content\": \"{{subject}}\"}" \
	to { "https://chat.example.com/x?key=1&b=2" }
$ holdfast alert test
holdfast: 'alert test' needs a running cluster, but --file (or CIB_file) names cib.xml
[2]
