package io.lodestone.repository;

import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.objects.OnEveryS3Server;
import io.lodestone.repository.objects.SharedS3Server.Running;
import java.util.UUID;

@OnEveryS3Server
final class S3RepositoryContractTest extends RepositoryContract {
  private final Running running;
  private final String prefix = "repository-" + UUID.randomUUID();

  S3RepositoryContractTest(Running running) {
    this.running = running;
  }

  @Override
  ObjectStore openStore() {
    return running.s3(prefix);
  }
}
