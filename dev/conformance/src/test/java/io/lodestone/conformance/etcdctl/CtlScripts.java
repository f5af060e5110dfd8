package io.lodestone.conformance.etcdctl;

import static io.lodestone.conformance.etcdctl.Step.etcdctl;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Steps after those of {@link Scripts} that try the client more than the server: flags, variables,
 * input and wrong usage.
 */
final class CtlScripts {
  private CtlScripts() {}

  static List<Step> all() {
    return Stream.of(
            flags(), variables(), txns(), watches(), formats(), programs(), files(), logins())
        .flatMap(List::stream)
        .toList();
  }

  private static List<Step> steps(String lines) {
    return lines.lines().map(Step::etcdctl).collect(Collectors.toCollection(ArrayList::new));
  }

  private static List<Step> flags() {
    return steps(
        """
        put a 1
        put a 2 ignored
        put -- -k -v
        put a -- --lease
        put a -v
        put a 3 --ignore-value
        put a 3 --lease=xyz
        put a 3 --lease=-5
        put a _ --prev-kv --hex
        put a 1 --ignore-lease
        get -wjson a
        get a -w=fields
        -w json get a
        --write-out json --hex get a
        --limit 1 get a --from-key
        --prefix=true get a
        --prefix get a
        get a --prefix=false
        get a --prefix=maybe
        get a --from-key --limit=0x2
        get a --from-key --limit 1_0 --keys-only=T
        get a --limit=08
        get a --limit
        get a --nonsense
        get a -x
        get ---x
        get -- -k
        get -
        get a --prefix --from-key
        get a b --prefix
        get a --keys-only --count-only
        get a --count-only
        get a --print-value-only -w json
        get a --consistency=x
        get a --order=up
        get a -w yaml
        get a --command-timeout=1m30.5s
        get a --command-timeout=5
        get a --command-timeout=0
        get a --keepalive-time=1s --keepalive-timeout=1s --dial-timeout=.5s --insecure-transport --insecure-discovery
        get a --insecure-skip-tls-verify
        get a --cert=missing --key=missing
        get a --cert=saved.db
        get a --cacert=
        get a --cacert=missing
        ge a
        mem li
        l
        nonsense
        lease
        lease nonsense
        -- get a
        help
        help get
        get --help
        lease grant -h
        --version
        version
        version -w yaml
        del a b c
        del a b --prefix
        del x y --range
        del -- -k
        alarm list x
        auth status x
        compaction
        lease grant -5
        lease revoke
        lease keep-alive 1234
        member remove x
        member add a b --peer-urls=http://127.0.0.1:1
        move-leader
        elect e
        elect e p -l
        txn x
        watch a --
        watch a b --prefix
        make-mirror
        make-mirror {nobody} --dest-prefix=a --no-dest-prefix
        check perf --load=huge
        check datascale --load=huge
        check perf --prefix=a
        snapshot save
        snapshot status""");
  }

  private static List<Step> variables() {
    return List.of(
        etcdctl("get a").setting("ETCDCTL_WRITE_OUT", "json"),
        etcdctl("get a -w json").setting("ETCDCTL_WRITE_OUT", "json"),
        etcdctl("get a").setting("ETCDCTL_HEX", "1").setting("ETCDCTL_API", "3"),
        etcdctl("get a").setting("ETCDCTL_HEX", "perhaps").setting("ETCDCTL_PREFIX", "true"),
        etcdctl("get a").setting("ETCDCTL_API", "4"),
        etcdctl("get a").setting("ETCDCTL_ENDPOINTS", "{nobody}, http://{endpoint}"),
        etcdctl("endpoint hashkv").setting("ETCDCTL_CLUSTER", "true").measuring(),
        etcdctl("snapshot status saved.db").setting("ETCDCTL_WRITE_OUT", "json").measuring(),
        etcdctl("snapshot save two.db").setting("ETCDCTL_ENDPOINTS", "{endpoint},{nobody}"),
        etcdctl("endpoint status --command-timeout=200ms")
            .setting("ETCDCTL_ENDPOINTS", "{endpoint},{nobody}")
            .measuring(),
        etcdctl("endpoint health --command-timeout=500ms")
            .setting("ETCDCTL_ENDPOINTS", "{endpoint},{nobody}"),
        etcdctl("watch --rev=20").setting("ETCDCTL_WATCH_KEY", "a").untilLines(3),
        etcdctl("watch --rev=20")
            .setting("ETCDCTL_WATCH_KEY", "a")
            .setting("ETCDCTL_WATCH_RANGE_END", "z")
            .untilLines(9),
        etcdctl("watch a").setting("ETCDCTL_WATCH_KEY", "a"),
        etcdctl("watch a").setting("ETCDCTL_WATCH_RANGE_END", "z"));
  }

  private static List<Step> txns() {
    List<Step> steps = new ArrayList<>();
    for (String input :
        List.of(
            "\nput \"a b\" \"x\\ty\\u00e4\\101\\x00\"\nput 'c d' '\\n'\nget \"a b\"\nget c --prefix --keys-only\ndel zz --prev-kv\n\n\n",
            "val(\"a b\") != `raw`\nver(\"a\") > \"0\"\nc(\"a\") < \"99999\"\n  m(\"a\")  >  \"0\" rest\r\n\r\np k v\n\n\n",
            "\nput k v\n\n",
            "",
            "mod(\"a\") > 0\n\n\n\n",
            "mod(\"a\") > \"x\"\n\n\n\n",
            "\nget\n\n\n",
            "\nlist k\n\n\n",
            "\nget k --nonsense\n\n\n",
            "\nput k\n\n\n",
            "\nput k \"\\q\"\n\n\n")) {
      steps.add(etcdctl("txn -w fields").reading(input));
    }
    steps.add(etcdctl("txn -iwjson").reading("\nput i 1 --prev-kv\nget i\ndel j\n\n\n"));
    return steps;
  }

  private static List<Step> watches() {
    return List.of(
        etcdctl("watch a --rev=1 -w json"),
        etcdctl("watch a --rev=1 -w fields"),
        etcdctl("watch _ --prefix --rev=20 --prev-kv --hex").untilLines(20),
        etcdctl(
                "watch i --rev=20 -- printenv ETCD_WATCH_KEY ETCD_WATCH_VALUE ETCD_WATCH_EVENT_TYPE ETCD_WATCH_REVISION")
            .untilLines(7),
        etcdctl("watch i --rev=20 -- false"),
        etcdctl("watch i --rev=20 -- no-such-program"),
        etcdctl("watch -i").reading("nonsense\n\nwatch\n"),
        etcdctl("watch -i").reading("watch a b --prefix -- \n"));
  }

  private static List<Step> formats() {
    List<Step> steps =
        steps(
            """
        role add <r>
        role grant-permission <r> READ _ --prefix
        role grant-permission <r> write f --from-key
        role grant-permission <r> readwrite _
        role grant-permission <r> read a b --prefix
        user add u:p:q
        user add :p
        user add v:w --new-user-password=p
        user grant-role u <r>""");
    Stream.of(
            "role get <r>",
            "role list",
            "user get u",
            "user get u --detail",
            "user list",
            "auth status",
            "role add",
            "user passwd",
            "lease timetolive 1234 --keys")
        .map(Scripts::inAllFormats)
        .forEach(steps::addAll);
    for (String format : List.of("simple", "json", "fields")) {
      Stream.of(
              "role add r",
              "user add x:y",
              "user grant-role x r",
              "user revoke-role x r",
              "user delete x",
              "role grant-permission r read a z",
              "role revoke-permission r a z",
              "role grant-permission r read a --from-key",
              "role revoke-permission r a --from-key",
              "role delete r")
          .forEach(command -> steps.add(etcdctl(command + " -w " + format)));
      steps.add(etcdctl("lease grant 100").capturing("lease", "lease ([0-9a-f]+) granted"));
      steps.add(etcdctl("lease revoke {lease} -w " + format));
    }
    steps.add(etcdctl("alarm disarm -w json"));
    steps.add(etcdctl("lease grant 100").capturing("lease", "lease ([0-9a-f]+) granted"));
    steps.add(etcdctl("lease keep-alive {lease}").untilLines(1));
    return steps;
  }

  private static List<Step> programs() {
    return List.of(
        etcdctl("lock p -- printenv ETCD_LOCK_KEY ETCD_LOCK_REV"),
        etcdctl("lock p --ttl=0 -- timeout 0.01 sleep 1"),
        etcdctl("lock p no-such-program"),
        etcdctl("lock p -w fields").untilLines(12),
        etcdctl("put vote/1 first"),
        etcdctl("elect -l vote").untilLines(2),
        etcdctl("get p/ --prefix"));
  }

  private static List<Step> files() {
    return steps(
        """
        snapshot restore saved.db
        snapshot restore saved.db --name=other
        snapshot restore saved.db --data-dir=x --initial-advertise-peer-urls=http://127.0.0.1:7
        snapshot restore saved.db --data-dir=x --bump-revision=5
        snapshot restore saved.db --data-dir=x --mark-compacted
        snapshot restore missing.db --data-dir=x
        snapshot restore saved.db --data-dir=a/b/c --wal-dir=log
        snapshot restore restored/member/snap/db --data-dir=y
        snapshot restore restored/member/snap/db --data-dir=z --skip-hash-check --initial-memory-map-size=100000
        defrag --data-dir=z
        snapshot save missing/s.db
        snapshot save saved.db --command-timeout=20s""");
  }

  private static List<Step> logins() {
    return List.of(
        etcdctl("user add typed").reading("two words\ntwo words\n"),
        etcdctl("user passwd typed").reading("one\nother\n"),
        etcdctl("user passwd typed").reading("\n"),
        etcdctl("user revoke-role root root"),
        etcdctl("role delete root"),
        etcdctl("auth enable"),
        etcdctl("get a --user=root").reading("secret\n"),
        etcdctl("get a --user=root --password=secret"),
        etcdctl("get a").setting("ETCDCTL_USER", "root").setting("ETCDCTL_PASSWORD", "secret"),
        etcdctl("get a --user=root:"),
        etcdctl("get a --user=u:p:q"),
        etcdctl("get a --user=typed").reading("two words\n"),
        etcdctl("get a --user=bob:none"),
        etcdctl("watch a --user=v:w --password=p"),
        etcdctl("watch a --user=v:w --password=p -w json"),
        etcdctl("endpoint health --user=v:w --password=p"),
        etcdctl("endpoint health --user=root:wrong -w json"),
        etcdctl("endpoint health"),
        etcdctl("lease list"),
        etcdctl("lock l true --user=root:secret"),
        etcdctl("snapshot save denied.db --user=v:w --password=p"),
        etcdctl("defrag --user=v:w --password=p"));
  }
}
