package io.lodestone.restore.users;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.lodestone.api.Harm;
import io.lodestone.api.KeyText;
import io.lodestone.api.Quantities;
import io.lodestone.api.authpb.User;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * What a restore does to users, roles and passwords: the difference between those of its point and
 * the present ones, which are the newest in the backup.
 *
 * <p>All of them go back to the point, with one exception. A user that had the root role then, and
 * still has it, keeps its present password. Agents and administrators log in as such a user, and
 * would be locked out by a password that they have replaced. The rule needs nothing but the backup,
 * so it gives the same result on every machine. Immutable.
 */
public final class UserChanges {
  private static final int MOST_LISTED = 20;

  private final RecordedUsers point;
  private final RecordedUsers present;

  UserChanges(RecordedUsers point, RecordedUsers present) {
    this.point = point;
    this.present = present;
  }

  /** Returns the present passwords that stay, where they differ from those of the point. */
  public Passwords keptPasswords() {
    Map<String, ByteString> kept = new HashMap<>();
    present
        .users()
        .forEach(
            (name, now) -> {
              User then = point.users().get(name);
              if (then != null && isRoot(then) && isRoot(now) && hasOtherPassword(then, now)) {
                kept.put(name, now.getPassword());
              }
            });
    return new Passwords(kept);
  }

  private static boolean isRoot(User user) {
    return user.getRolesList().contains(RecordedUsers.ROOT);
  }

  private static boolean hasOtherPassword(User then, User now) {
    return !then.getPassword().equals(now.getPassword());
  }

  /** Returns the harm of going back to a point at which authentication was still off. */
  public Optional<Harm> lostAuthentication() {
    return present.requiresLogin() && !point.requiresLogin()
        ? Optional.of(
            new Harm(
                Harm.Kind.LOST_AUTHENTICATION,
                "authentication is on in the newest backup, but was off at this point, so the restored cluster would admit anybody",
                "choose a point after it was turned on"))
        : Optional.empty();
  }

  /** Returns a sentence for each kind of difference; none if the point has the present users. */
  public List<String> differences() {
    List<String> lines = new ArrayList<>();
    if (point.requiresLogin() != present.requiresLogin()) {
      lines.add(
          point.requiresLogin()
              ? "authentication is on again"
              : "authentication is OFF again, so clients need no login");
    }
    Set<String> kept = keptPasswords().users();
    Set<String> then = point.users().keySet();
    Set<String> now = present.users().keySet();
    add(lines, "the present password stays for ", kept);
    add(
        lines,
        "the old password is valid again for ",
        Sets.difference(differing(UserChanges::hasOtherPassword), kept));
    add(lines, "users that were added later are lost: ", Sets.difference(now, then));
    add(lines, "deleted users come back: ", Sets.difference(then, now));
    add(
        lines,
        "users get their old roles back: ",
        differing((old, later) -> !old.getRolesList().equals(later.getRolesList())));
    add(lines, "roles go back to their old state: ", point.rolesThatDifferIn(present));
    return lines;
  }

  /** Returns the differences, and what the backup may lack; nothing if there are no users. */
  public List<String> describe() {
    List<String> lines = new ArrayList<>(differences());
    if (!present.users().isEmpty()) {
      lines.add(
          "the backup last recorded "
              + listed(present.users().keySet())
              + " at "
              + Quantities.time(present.recordedAt())
              + "; a later change of users, roles or passwords is missing");
    }
    return lines;
  }

  private Set<String> differing(BiPredicate<User, User> differ) {
    Set<String> names = new TreeSet<>();
    point
        .users()
        .forEach(
            (name, then) -> {
              User now = present.users().get(name);
              if (now != null && differ.test(then, now)) {
                names.add(name);
              }
            });
    return names;
  }

  private static void add(List<String> lines, String beginning, Collection<String> names) {
    if (!names.isEmpty()) {
      lines.add(beginning + listed(names));
    }
  }

  private static String listed(Collection<String> names) {
    return names.stream()
            .sorted()
            .limit(MOST_LISTED)
            .map(KeyText::visible)
            .collect(Collectors.joining(", "))
        + (names.size() > MOST_LISTED ? " and " + (names.size() - MOST_LISTED) + " more" : "");
  }
}
