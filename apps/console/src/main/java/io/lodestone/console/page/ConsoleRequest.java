package io.lodestone.console.page;

import com.google.protobuf.ByteString;
import io.lodestone.api.KeyText;
import io.lodestone.console.action.Jobs.Caller;
import io.lodestone.console.action.Submission;
import io.lodestone.console.audit.AuditEntry;
import io.lodestone.console.auth.ConsoleUser;
import io.lodestone.console.keys.Moment;
import io.lodestone.console.keys.ValueFormatter;
import io.lodestone.console.monitor.Cluster;
import io.lodestone.console.request.Parameters;
import io.lodestone.console.request.RequestException;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.source.RecoveryTarget;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One request of a user who has logged in. Confined to the request's thread. */
public final class ConsoleRequest {
  private final ConsoleServices services;
  private final Optional<Cluster> cluster;
  private final Parameters parameters;
  private final ConsoleUser user;
  private final String address;
  private final Set<String> notes = new LinkedHashSet<>();
  private Optional<Moment> moment = Optional.empty();

  /**
   * @param address where the request comes from
   */
  public ConsoleRequest(
      ConsoleServices services,
      Optional<Cluster> cluster,
      Parameters parameters,
      ConsoleUser user,
      String address) {
    this.services = services;
    this.cluster = cluster;
    this.parameters = parameters;
    this.user = user;
    this.address = address;
  }

  ConsoleServices services() {
    return services;
  }

  public Cluster cluster() {
    return cluster.orElseThrow();
  }

  public Parameters parameters() {
    return parameters;
  }

  Submission submission(String action) {
    return new Submission(action, cluster(), parameters, new Caller(user.name(), address));
  }

  /** The parameter {@code prefix}; without it, all that the console shows of the cluster. */
  public ByteString prefix() {
    ByteString prefix = parameters.bytes("prefix");
    ByteString root = cluster().config().rootPrefix();
    return root.startsWith(prefix) ? root : prefix;
  }

  /** The moment in the parameter {@code at}; empty for the present. */
  Optional<Moment> moment() throws IOException {
    if (moment.isEmpty()) {
      moment = Moment.of(cluster(), parameters, "at", this::note);
    }
    return moment;
  }

  /**
   * The moment to restore, which is the newest one unless the parameter {@code at} names another.
   */
  Moment momentToRestore() throws IOException {
    RecoveryTarget target = target().orElse(RecoveryTarget.NEWEST);
    Moment chosen = Moment.toRestore(cluster(), parameters, target, this::note);
    if (parameters.text("at").isPresent()
        || !chosen.lineage().equals(cluster().lineage(parameters))) {
      moment = Optional.of(chosen);
    }
    return chosen;
  }

  /** The moment that the page has asked for, if any. */
  public Optional<Moment> resolvedMoment() {
    return moment;
  }

  private Optional<RecoveryTarget> target() {
    return Moment.target(cluster(), parameters, "at");
  }

  /** Whether the parameter {@code at} asks for the point before a deletion. */
  public boolean asksForDeletion() {
    return target().flatMap(DeletionChoice::of).isPresent();
  }

  private void note(String warning) {
    if (target().flatMap(RecoveryTarget::before).isPresent()) {
      notes.add(KeyText.visible(warning));
    }
  }

  /** If the moment was named by an incident: which one was found, and the other candidates. */
  public List<String> momentNotes() {
    return List.copyOf(notes);
  }

  void requireOperator() {
    if (!user.mayChange()) {
      throw RequestException.forbidden(
          user.name() + " is a viewer, and this requires the operator role", "ask an operator");
    }
  }

  /** Masks Secrets, unless an operator has set the parameter {@code reveal}. */
  ValueFormatter formatter(ByteString key) {
    ValueFormatter masking = new ValueFormatter(cluster().config().kubernetes());
    if (!parameters.flag("reveal")) {
      return masking;
    }
    recordReveal(key);
    return masking.revealingSecrets();
  }

  /** Lets an operator see a Secret's data, once the audit log says so. */
  void recordReveal(ByteString key) {
    requireOperator();
    long revision = moment.map(Moment::revision).orElse(cluster().health().revision());
    services
        .audit()
        .append(
            new AuditEntry(
                cluster().clock().instant(),
                user.name(),
                address,
                cluster().name(),
                "reveal",
                KeyText.of(key),
                revision,
                AuditEntry.DONE,
                ""));
  }
}
