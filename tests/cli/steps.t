verify checks the syntax of a VIP's steps, and the parameters of their agents.
$ step() { holdfast --force configure erase >/dev/null 2>&1; holdfast --force configure primitive vip ocf:holdfast:VIP params ip=192.0.2.10 "$1" >/dev/null 2>&1; holdfast configure verify | grep _step; }
$ step 'announce_step=interval=5 ocf:test:Good ip=192.0.2.10'
[1]
$ step 'announce_step=ocf:test:Good ip=192.0.2.10 colour=red'
warning: primitive vip: announce_step: agent ocf:test:Good has no parameter 'colour'
$ step 'announce_step=ocf:test:Good'
warning: primitive vip: announce_step: agent ocf:test:Good needs the parameter 'ip', which is not set
$ step 'prepare_step=ocf:test:Absent'
warning: primitive vip: prepare_step: agent ocf:test:Absent is not installed on this machine (looked for TESTS/ocf/resource.d/test/Absent)
$ step 'prepare_step=on-failure=stop true'
warning: primitive vip: prepare_step: expected on-failure=continue or on-failure=release, found 'on-failure=stop'
