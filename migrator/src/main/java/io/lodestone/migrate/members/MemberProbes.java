package io.lodestone.migrate.members;

import io.lodestone.client.ClientOptions;
import io.lodestone.client.Endpoint;
import io.lodestone.compare.ComparisonResult;
import io.lodestone.migrate.PreflightCheck;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What a member replacement finds out about its cluster, apart from the membership. */
@NullMarked
public interface MemberProbes {
  List<PreflightCheck> preflight() throws IOException, InterruptedException;

  /** Returns a problem for each alarm. */
  List<PreflightCheck> alarms();

  boolean isRunning(Endpoint member);

  /** Whether a running new member serves clients whom the old ones ask for a certificate. */
  boolean admitsStrangers(Endpoint member);

  /** Compares two members at {@code revision} or later. Empty if a compaction has prevented it. */
  Optional<ComparisonResult> compare(Endpoint leader, Endpoint member, long revision)
      throws IOException, InterruptedException;

  /** Begins to watch for clients that renew leases through these members. */
  ClientWatch watchRenewals(String side, ClientOptions members);
}
