package io.lodestone.cli.option;

import com.google.protobuf.ByteString;
import io.lodestone.cli.hint.Hints;
import io.lodestone.cli.process.Ending;
import io.lodestone.kubernetes.backup.SelectedObjects;
import io.lodestone.kubernetes.resource.ObjectQuery;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.contents.BackupState;
import io.lodestone.repository.deletions.DeletedSelection;
import io.lodestone.repository.deletions.DeletionChoice;
import io.lodestone.repository.deletions.StateBeforeDeletion;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.point.LogTail;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.repository.resolve.DeletionResolver;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.storage.Repository;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that are common to all commands that read a repository without restoring it. */
public final class RepositoryQueryOptions {
  @Mixin private final RepositoryOrSnapshotOption repository = new RepositoryOrSnapshotOption();
  @Mixin private final LineageOption lineage = new LineageOption();
  @Mixin private final SecondRepositoryOption second = new SecondRepositoryOption();

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--spool-dir",
      paramLabel = "DIR",
      description =
          "scratch directory for rows that do not fit in memory; default: the system's temporary directory")
  private Optional<Path> spoolDirectory = Optional.empty();

  /** One lineage of an open repository, and the point in it that was asked for. */
  public record Chosen(Repository repository, RepositorySource point, BackupContents contents) {

    public BackupState state() throws IOException {
      return point.until().isPresent() ? contents.at(point.until().getAsLong()) : contents.newest();
    }

    /** The state at another point of the same lineage. */
    public BackupState stateAt(RecoveryTarget other) throws IOException {
      LineageResolver same =
          new LineageResolver(repository, Clock.systemUTC())
              .naming(Optional.of(point.lineage().toString()));
      return new Chosen(repository, same.toRead(other), contents).state();
    }
  }

  /** Answers one question. It has failed if something is not there. */
  public interface Query {
    Ending answer(Chosen backup) throws IOException;
  }

  /** Answers a question about the lineage that has {@code target}. */
  public Ending ask(RecoveryTarget target, Query question) throws IOException {
    return withBackup(
        (cached, resolver) -> answer(cached, resolver, target, question, /* namesOthers= */ false));
  }

  /** Answers a question about the time from {@code target} to the end of the backup. */
  public Ending askSince(RecoveryTarget target, Query question) throws IOException {
    return ask(
        target,
        chosen -> {
          if (isFixed(target)) {
            warnOfLag(chosen.repository(), chosen.point().lineage(), RecoveryTarget.NEWEST);
          }
          return question.answer(chosen);
        });
  }

  /** Answers from the whole lineage, and names the others, which may hold earlier changes. */
  public Ending askAboutHistory(Query question) throws IOException {
    return withBackup(
        (cached, resolver) ->
            answer(cached, resolver, RecoveryTarget.NEWEST, question, /* namesOthers= */ true));
  }

  /** Answers from Kubernetes objects. */
  public interface ObjectsQuery {
    Ending answer(SelectedObjects objects) throws IOException, InterruptedException;
  }

  /** Answers from the objects to show. */
  public Ending askAboutObjects(
      RecoveryTarget target,
      ObjectQuery wanted,
      KubernetesStorageOptions storage,
      ObjectsQuery question)
      throws IOException {
    return ask(target, storage, source -> source.toRead(wanted, target), question);
  }

  /** Selects objects of a backup. */
  public interface ObjectsChoice {
    SelectedObjects of(SelectedObjects.Source source) throws IOException;
  }

  /** Answers from the objects that the command itself selects. */
  public Ending ask(
      RecoveryTarget target,
      KubernetesStorageOptions storage,
      ObjectsChoice choice,
      ObjectsQuery question)
      throws IOException {
    return withBackup(
        (cached, resolver) -> {
          try (SelectedObjects objects = choice.of(storage.source(cached, resolver, spool()))) {
            warnOfLag(cached, objects.lineage(), target);
            Ending ending = question.answer(objects);
            if (ending.equals(Ending.FAILED)) {
              nameOthers(resolver, objects.lineage());
            }
            return ending;
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted; run this again to resume");
          }
        });
  }

  /** Answers from keys and prefixes. A point before a deletion means their own deletion. */
  public Ending askAboutKeys(
      RecoveryTarget target, List<ByteString> keys, List<ByteString> prefixes, KeysQuery question)
      throws IOException {
    Optional<DeletionChoice> choice = DeletionChoice.of(target);
    Query atPoint = chosen -> question.answer(chosen.contents(), chosen.state());
    return withBackup(
        (cached, resolver) -> {
          DeletionResolver deletions = new DeletionResolver(cached, resolver, spool());
          Optional<StateBeforeDeletion> found =
              choice.isEmpty()
                  ? Optional.empty()
                  : deletions.orWholeCluster(
                      deletions.find(DeletedSelection.of(keys, prefixes, choice.get())));
          if (found.isEmpty()) {
            return answer(cached, resolver, target, atPoint, /* namesOthers= */ false);
          }
          try (StateBeforeDeletion state = found.get()) {
            warnOfLag(cached, state.lineage(), target);
            return question.answer(state.contents(), state.state());
          }
        });
  }

  /** Answers from the state of some keys. */
  public interface KeysQuery {
    Ending answer(BackupContents contents, BackupState state) throws IOException;
  }

  /** Answers a question about another snapshot than that of {@code --repository}. */
  public Ending askSnapshot(String address, Query question) throws IOException {
    try (Repository opened = repository.openSnapshot(address)) {
      RepositorySource point =
          new LineageResolver(opened, Clock.systemUTC()).toRead(RecoveryTarget.NEWEST);
      return question.answer(
          new Chosen(opened, point, new BackupContents(opened, point.lineage(), spool())));
    }
  }

  private Path spool() {
    return spoolDirectory.orElse(Path.of(System.getProperty("java.io.tmpdir")));
  }

  private interface Work {
    Ending on(Repository cached, LineageResolver resolver) throws IOException;
  }

  private Ending withBackup(Work work) throws IOException {
    try (Repository opened = repository.open()) {
      second.addTo(opened);
      Repository cached =
          ObjectStores.isRemote(opened.location()) ? opened.forReport() : opened.withReadCache();
      return work.on(cached, lineage.in(cached));
    }
  }

  private Ending answer(
      Repository cached,
      LineageResolver resolver,
      RecoveryTarget target,
      Query question,
      boolean namesOthers)
      throws IOException {
    RepositorySource point = resolver.toRead(target);
    warnOfLag(cached, point.lineage(), target);
    Ending ending =
        question.answer(
            new Chosen(cached, point, new BackupContents(cached, point.lineage(), spool())));
    if (namesOthers || ending.equals(Ending.FAILED)) {
      nameOthers(resolver, point.lineage());
    }
    return ending;
  }

  /** The answer for a revision or a time does not depend on where the backup ends. */
  private static boolean isFixed(RecoveryTarget target) {
    return target.revision().isPresent() || target.time().isPresent();
  }

  private void warnOfLag(Repository opened, Lineage chosen, RecoveryTarget target)
      throws IOException {
    if (!isFixed(target)) {
      LogTail.read(opened.log(chosen))
          .flatMap(tail -> tail.describeLag(Instant.now()))
          .ifPresent(RepositoryOption.warningsOf(command));
    }
  }

  private void nameOthers(LineageResolver resolver, Lineage chosen) throws IOException {
    resolver
        .describeOthers(chosen)
        .map(others -> Hints.of(others, List.of(RepositoryRemedy.NAME_LINEAGE)))
        .ifPresent(others -> command.commandLine().getErr().println("hint:  " + others));
  }
}
