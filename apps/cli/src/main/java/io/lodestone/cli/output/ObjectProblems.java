package io.lodestone.cli.output;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.cli.hint.Hints;
import io.lodestone.kubernetes.backup.ClusterObjects;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.codec.DecodedValue.DecodeProblem;
import io.lodestone.kubernetes.resource.ObjectRef;
import java.io.PrintWriter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Reports on standard error the objects that cannot be read or found, while a command goes on with
 * the others. Confined to one thread.
 */
public final class ObjectProblems {
  private final PrintWriter err;
  private final Set<DecodeProblem> warned = new HashSet<>();
  private boolean failed;

  public ObjectProblems(PrintWriter err) {
    this.err = err;
  }

  /** Damage is an error. Encryption and inexact conversions concern many objects, and warn once. */
  public void check(ByteString key, DecodedValue value) {
    if (!value.readable() && value.encryptedBy().isEmpty()) {
      fail(key, value);
    } else {
      value
          .problem()
          .filter(warned::add)
          .ifPresent(
              problem ->
                  print("warning: ", KeyText.of(key) + ": " + problem.cause(), hint(problem)));
    }
  }

  /** Reports an unreadable value as an error. */
  void fail(ByteString key, DecodedValue value) {
    DecodeProblem problem = value.problem().orElseThrow();
    fail(KeyText.of(key) + ": " + problem.cause(), hint(problem));
  }

  private static String hint(DecodeProblem problem) {
    return Hints.of(problem.hint(), problem.remedies());
  }

  /** Reports named objects that do not exist, or else that {@code found} is 0. */
  public void checkFound(List<ObjectRef> missing, long found, ClusterObjects cluster) {
    reportMissing(missing, cluster);
    if (missing.isEmpty() && found == 0) {
      fail(
          "there is no such object below "
              + cluster.layout().prefix()
              + " at revision "
              + cluster.state().revision(),
          "select the namespace with -n, or all with -A; check the point and --etcd-prefix");
    }
  }

  public void reportMissing(List<ObjectRef> missing, ClusterObjects cluster) {
    String point = " at revision " + cluster.state().revision();
    for (ObjectRef ref : missing) {
      fail(
          "there is no " + ref + point + " (key " + KeyText.of(cluster.layout().key(ref)) + ")",
          "if it was deleted, this shows when: lodestone backup history "
              + ref.typeAndName()
              + (ref.namespace().isEmpty() ? "" : " -n " + ref.namespace()));
    }
  }

  public void note(String text) {
    err.println("note:  " + KeyText.visible(text));
  }

  public boolean hasFailed() {
    return failed;
  }

  public void fail(String message, String hint) {
    failed = true;
    print("error: ", message, hint);
  }

  private void print(String label, String message, String hint) {
    err.println(label + KeyText.visible(message));
    err.println("hint:  " + KeyText.visible(hint));
  }
}
