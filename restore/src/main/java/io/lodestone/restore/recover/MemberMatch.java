package io.lodestone.restore.recover;

import io.lodestone.api.LodestoneException;
import io.lodestone.etcdfile.member.MemberSpec;
import io.lodestone.restore.machine.Installation;
import io.lodestone.restore.remedy.RecoveryRemedy;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out which of a cluster's members a machine runs. */
final class MemberMatch {
  private MemberMatch() {}

  /** By its name, else by a peer URL, else by the name that k3s and RKE2 make of the host's. */
  static Optional<MemberSpec> find(
      String host, Installation installation, List<MemberSpec> members) {
    Predicate<MemberSpec> generated =
        member ->
            installation.name().isEmpty()
                && member.name().matches("(?i)" + Pattern.quote(host) + "-[0-9a-f]{8}");
    return Stream.<Predicate<MemberSpec>>of(
            member -> installation.name().equals(Optional.of(member.name())),
            member -> !Collections.disjoint(member.peerUrls(), installation.peerUrls()),
            generated)
        .flatMap(test -> members.stream().filter(test))
        .findFirst();
  }

  /** The member of a plan, which must have the peer URLs that the machine will use. */
  static MemberSpec require(String host, Installation installation, List<MemberSpec> members) {
    return find(host, installation, members)
        .filter(
            it ->
                installation.peerUrls().isEmpty()
                    || Set.copyOf(installation.peerUrls()).equals(Set.copyOf(it.peerUrls())))
        .orElseThrow(() -> unknown(host, installation, members));
  }

  /** The member as the machine has it; what the machine does not tell comes from {@code before}. */
  static MemberSpec asInstalled(
      String host, Installation installation, Optional<MemberSpec> before, List<MemberSpec> known) {
    Optional<String> name = installation.name().or(() -> before.map(MemberSpec::name));
    List<String> urls =
        installation.peerUrls().isEmpty()
            ? before.map(MemberSpec::peerUrls).orElse(List.of())
            : installation.peerUrls();
    if (name.isEmpty() || urls.isEmpty()) {
      throw unknown(host, installation, known);
    }
    return new MemberSpec(name.get(), urls.stream().sorted().toList());
  }

  static LodestoneException unknown(
      String host, Installation installation, List<MemberSpec> members) {
    return new LodestoneException(
            "the member on "
                + host
                + ", "
                + describe(installation.name().orElse("without a name"), installation.peerUrls())
                + ", is not one of these: "
                + members.stream()
                    .map(it -> describe(it.name(), it.peerUrls()))
                    .collect(Collectors.joining(", ")),
            "if the backup belongs to this cluster and its members have changed, recover all machines at once")
        .remediedBy(RecoveryRemedy.NAME_HOSTS);
  }

  private static String describe(String name, List<String> urls) {
    return urls.isEmpty() ? name : name + "=" + String.join("+", urls);
  }
}
