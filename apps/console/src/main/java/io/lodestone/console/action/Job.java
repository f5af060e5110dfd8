package io.lodestone.console.action;

import io.lodestone.console.request.Failure;
import io.lodestone.console.text.Link;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of an action that was started. Immutable.
 *
 * @param text its progress while it runs, and its result when it is done
 * @param missing what is undone or unproved
 * @param next what a person must still do
 */
public record Job(
    String id,
    String cluster,
    String action,
    String title,
    String subject,
    String user,
    Instant startedAt,
    State state,
    String text,
    Optional<Failure> failure,
    List<String> missing,
    List<String> next) {
  /** How far a job is. */
  public enum State {
    RUNNING,
    DONE,
    /** It has run to its end, but a part is undone or unproved. */
    INCOMPLETE,
    FAILED
  }

  /** The page that shows what the action has changed. */
  public Link resultPage() {
    String base = "/clusters/" + cluster;
    return switch (action) {
      case "put-key", "delete-key", "restore-key" -> Link.to(base + "/key").with("key", subject);
      case "restore-prefix" ->
          subject.endsWith("*")
              ? Link.to(base + "/keys").with("prefix", subject.substring(0, subject.length() - 1))
              : Link.to(base + "/key").with("key", subject);
      case "restore-objects" -> Link.to(base + "/keys");
      case "verify", "drill", "mark", "unmark" -> Link.to(base + "/backups");
      case "inspect" -> Link.to(base + "/inspections");
      case "cutover", "rollback" -> Link.to(base + "/migration");
      default -> Link.to(base);
    };
  }

  /** Whether the action restores keys or objects. */
  public boolean bringsBack() {
    return action.startsWith("restore-");
  }

  Job with(
      State reached,
      String nextText,
      Optional<Failure> cause,
      List<String> undone,
      List<String> steps) {
    return new Job(
        id, cluster, action, title, subject, user, startedAt, reached, nextText, cause, undone,
        steps);
  }
}
