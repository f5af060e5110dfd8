package io.lodestone.conformance.etcdctl;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Draws keys and values of odd bytes, and reads of them with any flags, in any spelling and order.
 * Confined to one thread.
 */
final class GeneratedSteps {
  private static final int WRITES = 25;

  /** Pieces of Go's string literals. */
  private static final List<String> PIECES =
      List.of(
          "a",
          "b",
          "/",
          " ",
          "<&>",
          "\\\"",
          "\\\\",
          "\\n",
          "\\t",
          "\\a",
          "\\x00",
          "\\x1b",
          "\\x7f",
          "\\xff",
          "\\xc3",
          "\\u00e4",
          "\\u00a0",
          "\\u00ad",
          "\\u2028",
          "\\ufffd",
          "\\u4e16",
          "\\U0001f600",
          "\\ue000",
          "\\xed\\xa0\\x80");

  private static final List<String> KEYS = List.of("a", "b", "/", "_", "ab", "z", "<");
  private static final List<String> FORMATS = List.of("simple", "json", "fields", "protobuf");

  private final Random random;

  GeneratedSteps(Random random) {
    this.random = random;
  }

  List<Step> writes() {
    List<Step> steps =
        new ArrayList<>(
            List.of(
                Step.etcdctl("snapshot save s.db"),
                Step.etcdctl("user add <u>&:p"),
                Step.etcdctl("role add r"),
                Step.etcdctl("role grant-permission r write a --prefix"),
                Step.etcdctl("lease grant 600")));
    for (int i = 0; i < WRITES; i++) {
      steps.add(Step.etcdctl("txn").reading("\nput " + literal(2) + " " + literal(12) + "\n\n\n"));
    }
    return steps;
  }

  Step read() {
    if (random.nextInt(5) == 0) {
      return Step.etcdctl(
          any(
                  List.of(
                      "member list",
                      "member list --hex",
                      "endpoint hashkv",
                      "alarm list",
                      "lease list",
                      "lease timetolive 7",
                      "user list",
                      "role get r",
                      "auth status",
                      "snapshot status s.db"))
              + " "
              + format());
    }
    if (random.nextInt(8) == 0) {
      return Step.etcdctl("txn " + format())
          .reading(
              "value("
                  + literal(1)
                  + ") "
                  + any(List.of("=", "!=", "<", ">"))
                  + " "
                  + literal(2)
                  + "\n\nget "
                  + literal(1)
                  + " --prefix\n\nget "
                  + literal(1)
                  + " --from-key\n\n");
    }
    List<String> parts =
        new ArrayList<>(
            List.of(
                any(KEYS), format(), any(List.of("--prefix", "--from-key", "--from-key=1", "z"))));
    Stream.of(
            "--hex",
            "--keys-only",
            "--count-only",
            "--print-value-only",
            "--limit " + random.nextInt(5),
            "--rev=" + random.nextInt(WRITES + 5),
            "--consistency s",
            "--order=" + any(List.of("ascend", "DESCEND")),
            "--sort-by " + any(List.of("KEY", "value", "VERSION", "CREATE", "MODIFY")))
        .filter(flag -> random.nextInt(5) == 0)
        .forEach(parts::add);
    Collections.shuffle(parts, random);
    return Step.etcdctl("get " + String.join(" ", parts));
  }

  private String format() {
    return any(List.of("-w", "-w ", "-w=", "--write-out ", "--write-out=")) + any(FORMATS);
  }

  private String literal(int mostPieces) {
    return Stream.generate(() -> any(PIECES))
        .limit(1L + random.nextInt(mostPieces))
        .collect(Collectors.joining("", "\"", "\""));
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
