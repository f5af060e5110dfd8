package io.lodestone.restore.recover;

import io.lodestone.repository.files.KeptFile;
import io.lodestone.restore.machine.kept.AgentFiles;
import io.lodestone.restore.machine.kept.AgentKeysets;
import io.lodestone.restore.member.SavedLogins;
import io.lodestone.restore.member.SurveyRequest;
import io.lodestone.restore.peers.MemberLogin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What a person has chosen for all machines of a recovery or rejoin. Immutable.
 *
 * @param setup without files
 * @param agentKeyset the file to give an agent that comes back
 */
record HostOptions(SurveyRequest setup, boolean restoresAgent, Optional<Path> agentKeyset) {
  /**
   * Returns the setup of one machine, with the files that it or the machine that it replaces had at
   * that time. If etcd has moved since, they are the newest ones, which lead to its present
   * members.
   */
  SurveyRequest setupOf(String host, RecoverySource source, Instant at) throws IOException {
    String kept = setup.map().oldOf(host);
    List<KeptFile> files = source.files(kept, source.hasEtcdMoved(kept, at) ? Instant.MAX : at);
    if (!restoresAgent) {
      // The machine does not get the agent's files, so it cannot find the kept login itself.
      MemberLogin given = setup.login();
      MemberLogin login =
          SavedLogins.keptIn(files)
              .filter(any -> given.user().isEmpty())
              .map(given::withUserOf)
              .orElse(given);
      return setup.with(AgentFiles.without(files)).with(login);
    }
    if (agentKeyset.isEmpty()) {
      return setup.with(files);
    }
    AgentKeysets keysets = new AgentKeysets(files);
    return setup.with(
        keysets.install(
            agentKeyset.get(), keysets.areSeveral() ? source.clusterNames() : List.of()));
  }
}
