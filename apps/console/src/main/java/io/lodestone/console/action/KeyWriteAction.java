package io.lodestone.console.action;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.api.etcdserverpb.Compare;
import io.lodestone.api.etcdserverpb.KVGrpc;
import io.lodestone.api.etcdserverpb.TxnRequest;
import io.lodestone.api.etcdserverpb.TxnResponse;
import io.lodestone.api.mvccpb.KeyValue;
import io.lodestone.client.EtcdConnection;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.keys.KubernetesKeys;
import io.lodestone.console.keys.ValueDiff;
import io.lodestone.console.keys.ValueFormatter;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.console.text.Formats;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Puts or deletes one key, if nobody has changed it since the user saw it. Immutable. */
public final class KeyWriteAction implements Action {
  private final Cluster cluster;
  private final String title;
  private final ByteString key;
  private final long seenRevision;
  private final Optional<KeyValue> target;
  private final Optional<KeyValue> present;

  /**
   * @param parameters have the {@code key}, and as {@code revision} the mod revision that the user
   *     saw: 0 for a missing key
   * @param target the key as it shall be; empty to delete it
   */
  private KeyWriteAction(
      Cluster cluster, String title, Parameters parameters, Optional<KeyValue> target) {
    this.cluster = cluster;
    this.title = title;
    this.key = parameters.key("key");
    this.seenRevision = parameters.requiredNumber("revision");
    this.target = target;
    this.present = KeyReader.live(cluster, key, 0);
  }

  public static Action put(Cluster cluster, Parameters parameters, ByteString value) {
    KeyValue target = KeyValue.newBuilder().setKey(parameters.key("key")).setValue(value).build();
    return new KeyWriteAction(cluster, "Save the key", parameters, Optional.of(target));
  }

  static Action delete(Cluster cluster, Parameters parameters) {
    return new KeyWriteAction(cluster, "Delete the key", parameters, Optional.empty());
  }

  /** Writes the value that the key had at the revision {@code version}. */
  static Action restore(Cluster cluster, Parameters parameters, KeyReader keys) throws IOException {
    long revision = parameters.requiredNumber("version");
    KeyValue old =
        keys.atRevision(cluster, parameters, parameters.key("key"), revision)
            .orElseThrow(
                () ->
                    RequestException.notFound(
                        "the key did not exist at revision " + revision,
                        "choose a version in its history"));
    return new KeyWriteAction(
        cluster,
        "Bring back the key as of revision " + Formats.number(revision),
        parameters,
        Optional.of(old));
  }

  @Override
  public String title() {
    return title;
  }

  @Override
  public String subject() {
    return KeyText.of(key);
  }

  @Override
  public Optional<Long> replacedRevision() {
    return Optional.of(seenRevision);
  }

  @Override
  public List<Condition> conditions() {
    Condition unchanged =
        new Condition(
            present.map(KeyValue::getModRevision).orElse(0L) == seenRevision,
            seenRevision == 0
                ? "The key does not exist"
                : "The key has not changed since revision " + Formats.number(seenRevision),
            seenRevision == 0
                ? "a key with this name exists already; choose another name, or open that key to edit it"
                : "someone else has changed it; reload the key and try again");
    return Stream.concat(
            Stream.of(unchanged), Condition.notOfKubernetes(KubernetesKeys.contains(cluster, key)))
        .toList();
  }

  @Override
  public ActionPlan plan() {
    List<String> effects = new ArrayList<>();
    effects.add(
        target.isEmpty()
            ? "Deletes this key and notifies its watchers."
            : "Writes this key in a new revision and notifies its watchers.");
    if (target.isPresent() && hasLease()) {
      effects.add("The key stays attached to its current lease.");
    } else if (target.filter(old -> old.getLease() != 0).isPresent()) {
      effects.add("The key's old lease is not restored, so it will not expire.");
    }
    return ActionPlan.of(effects.toArray(String[]::new))
        .withDiff(ValueDiff.of(new ValueFormatter(cluster.config().kubernetes()), present, target));
  }

  private boolean hasLease() {
    return present.filter(row -> row.getLease() != 0).isPresent();
  }

  @Override
  public String run(JobRunner runner) throws IOException, InterruptedException {
    return runner.runAtomic(cluster, this::write);
  }

  private String write(EtcdConnection connection) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.EQUAL)
        .setModRevision(seenRevision);
    if (target.isPresent()) {
      txn.addSuccessBuilder()
          .getRequestPutBuilder()
          .setKey(key)
          .setValue(target.get().getValue())
          .setIgnoreLease(hasLease());
    } else {
      txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key);
    }
    TxnResponse answer = connection.write(KVGrpc.getTxnMethod(), txn.build());
    if (!answer.getSucceeded()) {
      throw RequestException.conflict(
          "someone else has changed the key, so nothing was written",
          "reload the key and try again");
    }
    return (target.isPresent() ? "Written" : "Deleted")
        + " at revision "
        + Formats.number(answer.getHeader().getRevision())
        + ".";
  }
}
