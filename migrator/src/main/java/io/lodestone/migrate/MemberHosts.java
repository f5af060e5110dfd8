package io.lodestone.migrate;

import io.lodestone.etcdfile.member.MemberSpec;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** The machines on which the members of a new cluster run. */
@NullMarked
public interface MemberHosts {
  /**
   * Brings a member's data directory to its machine, and starts the member without waiting for it.
   * After a crash it is called again, and must then leave a member that has these data as it is.
   */
  void start(MemberSpec member, Path dataDirectory) throws IOException, InterruptedException;
}
