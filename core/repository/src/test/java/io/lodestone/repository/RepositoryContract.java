package io.lodestone.repository;

import io.lodestone.repository.describe.RepositoryDescriber;
import io.lodestone.repository.objects.ObjectStore;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import io.lodestone.repository.write.TakeoverTimeout;
import io.lodestone.repository.write.Writers;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionSource;
import io.lodestone.revisions.StreamContract;

/** The contract of streams, over a repository whose parts are tiny so that there are many. */
abstract class RepositoryContract extends StreamContract {

  abstract ObjectStore openStore() throws Exception;

  @Override
  protected RevisionSink newSink() throws Exception {
    return Writers.open(
        Repository.openOrCreate(openStore()),
        Histories.CLUSTER,
        Histories.HOLDER,
        TakeoverTimeout.WHEN_SILENT,
        Histories.SMALL_PARTS);
  }

  @Override
  protected RevisionSource written() throws Exception {
    Repository repository = Repository.open(openStore());
    return new RepositorySource(repository, repository.newest(Histories.CLUSTER).orElseThrow());
  }

  @Override
  protected boolean anythingVisible() throws Exception {
    return RepositoryDescriber.describe(Repository.open(openStore())).lineages().stream()
        .anyMatch(lineage -> !lineage.bases().isEmpty());
  }
}
