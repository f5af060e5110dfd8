package io.lodestone.backup.status;

import com.google.common.base.Splitter;
import io.lodestone.repository.MemberList;
import io.lodestone.repository.files.KeptFile;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A machine whose files the backup has. Immutable. */
@NullMarked
record KeptHost(String name, List<KeptFile> files) {
  /** The flag, variable or field with a member's own peer URLs. */
  private static final Pattern ADVERTISED =
      Pattern.compile("(?i)advertise[-_]peer[-_]urls[\"' =:]+([^\\s\"']+)");

  /** Returns whether the member is named after this machine, or has its peer URL from there. */
  boolean runs(MemberList.Entry member) {
    // k3s and RKE2 add eight digits to the host's name.
    String host = Pattern.quote(name.replaceFirst("\\..*", "")) + "(\\.[^:]*)?";
    return member.name().matches("(?i)" + host + "(-[0-9a-f]{8})?")
        || member.peerUrls().stream().anyMatch(url -> url.matches("(?i)\\w+://" + host + ":\\d+"))
        || advertisedPeerUrls().anyMatch(member.peerUrls()::contains);
  }

  private Stream<String> advertisedPeerUrls() {
    return files.stream()
        .flatMap(file -> file.content().stream())
        .flatMap(content -> ADVERTISED.matcher(content.toStringUtf8()).results())
        .flatMap(setting -> Splitter.on(',').splitToStream(setting.group(1)));
  }
}
