package io.lodestone.repository.deletions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.lodestone.api.CorruptDataException;
import io.lodestone.api.KeyRange;
import io.lodestone.repository.chain.Lineage;
import io.lodestone.repository.contents.BackupContents;
import io.lodestone.repository.notes.Marks;
import io.lodestone.repository.objects.CountingStore;
import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.resolve.LineageResolver;
import io.lodestone.repository.resolve.RecoveryMoment;
import io.lodestone.repository.retention.Expiry;
import io.lodestone.repository.retention.RetentionPolicy;
import io.lodestone.repository.source.RecoveryTarget;
import io.lodestone.repository.source.RepositorySource;
import io.lodestone.repository.source.Undo;
import io.lodestone.repository.storage.Repository;
import io.lodestone.revisions.StreamItem.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Finds deletions in logs whose times the test has chosen. */
final class DeletionFinderTest {
  private static final Lineage LINEAGE = new Lineage(7, 1);
  private static final String SHOP = "/registry/namespaces/shop";
  private static final String SETTINGS = "/registry/configmaps/shop/";
  private static final String ENCRYPTED = "k8s:enc:aescbc:v1:key1:";
  private static final DeletionChoice LAST_LARGE =
      DeletionChoice.of(RecoveryTarget.beforeLast(RecoveryTarget.Incident.MASS_DELETION))
          .orElseThrow();
  private static final DeletionScope ROUTES = DeletionScope.ofPrefixes(List.of(bytes("/routes/")));
  private static final DeletionScope NAMESPACE =
      new DeletionScope(
          KeyRange.prefix(bytes("/registry/")),
          key -> key.toStringUtf8().matches(".*/shop(/.*)?"),
          Optional.of(bytes(SHOP)),
          Optional.empty(),
          ObjectStorage.DEFAULT);

  @TempDir Path folder;
  private WrittenLog log;

  private record Answer(Deletion deletion, Map<String, String> keys) {}

  @BeforeEach
  void start() throws Exception {
    log = new WrittenLog(folder.resolve("repository"));
  }

  @AfterEach
  void stop() throws Exception {
    log.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void startsAtMarkOfNamespaceWhetherOrNotAgentRan(boolean agentRuns) throws Exception {
    log.startControlPlane();
    createShop(5);
    if (!agentRuns) {
      log.stopAgent();
    }
    log.delete(SETTINGS + 0);
    log.pass(5);
    log.putObject("/registry/deployments/shop/web", false);
    log.pass(20);
    long before = log.revision();
    Instant began = log.now();
    deleteShop(1, 5);
    log.pass(600);

    Deletion found = find(NAMESPACE).deletion;

    assertThat(found.before()).isEqualTo(before);
    assertThat(found.at()).isBetween(began.minusSeconds(2), began);
    assertThat(found.subject()).isEqualTo("namespace shop, 5 objects");
    assertThat(found.doubts())
        .singleElement()
        .asString()
        .contains("shortly before", "configmaps/shop/0");
    assertThat(wholeCluster()).isEqualTo(before);
  }

  @Test
  void keepsPruneApartFromNamespaceExceptForWholeCluster() throws Exception {
    createShop(5);
    log.putObject("/registry/clusterroles/shop-reader", false);
    log.pass(200);
    log.delete("/registry/clusterroles/shop-reader");
    long before = log.revision();
    log.delete(SETTINGS + 0);
    log.pass(2);
    log.delete(SETTINGS + 1);
    long unmarked = log.revision();
    deleteShop(2, 5);

    assertThat(candidates(() -> find(NAMESPACE)))
        .containsExactly(
            "before deletion " + (unmarked + 1),
            "before deletion " + (before + 1) + "-" + unmarked,
            "before deletion " + (before + 1) + "-" + (unmarked + 1));
    assertThat(find(NAMESPACE, after(unmarked)).keys)
        .hasSize(5)
        .doesNotContainKeys(SETTINGS + 0, SETTINGS + 1);
    assertThat(find(NAMESPACE, after(before)).keys).containsOnlyKeys(SETTINGS + 0, SETTINGS + 1);
    assertThat(wholeCluster()).isEqualTo(before - 1);
  }

  @Test
  void findsMarkOfNamespaceThatTerminatedLongAfterIt() throws Exception {
    createShop(5);
    long before = log.revision();
    log.putObject(SHOP, true);
    log.delete(SETTINGS + 0);
    writeElsewhere(90_000);
    log.base(Reason.REQUESTED);
    log.pass(300);
    deleteShop(1, 5);

    assertThat(find(NAMESPACE).deletion.before()).isEqualTo(before);
  }

  @Test
  void ignoresChangesDuringTermination() throws Exception {
    createShop(2);
    log.put(SETTINGS + 1, "before");
    log.putObject(SHOP, true);
    log.put(SETTINGS + 1, "torn down");
    deleteShop(0, 2);

    assertThat(find(NAMESPACE).keys).containsEntry(SETTINGS + 1, "before");
  }

  @Test
  void saysThatEncryptionHidesTheMark() throws Exception {
    for (String key : List.of(SHOP, SETTINGS + 0, "/registry/serviceaccounts/shop/default")) {
      log.put(key, ENCRYPTED);
    }
    log.pass(300);
    log.put(SHOP, ENCRYPTED + "with a label");
    log.put("/registry/secrets/shop/new", ENCRYPTED);
    log.pass(20);
    log.put(SETTINGS + 0, ENCRYPTED + "changed");
    long before = log.revision();
    log.put(SHOP, ENCRYPTED + "marked");
    log.pass(5);
    log.delete("/registry/serviceaccounts/shop/default");
    log.put(SHOP, ENCRYPTED + "with conditions");
    log.pass(600);
    log.delete(SETTINGS + 0);
    log.delete(SHOP);

    Answer found = find(NAMESPACE);

    assertThat(found.deletion.before()).isEqualTo(before);
    assertThat(found.keys)
        .containsEntry(SHOP, ENCRYPTED + "with a label")
        .containsEntry(SETTINGS + 0, ENCRYPTED + "changed");
    assertThat(found.deletion.doubts())
        .anyMatch(doubt -> doubt.contains("encryption at rest hides"));
  }

  @ParameterizedTest
  @ValueSource(ints = {15, 3600})
  void listsRevisionsIfEncryptionHidesTheMarkOfNamespaceThatWaited(int seconds) throws Exception {
    log.put(SHOP, ENCRYPTED);
    putAll(SETTINGS, 5);
    log.pass(300);
    long intact = log.revision();
    log.put(SHOP, ENCRYPTED + "marked");
    log.pass(5);
    log.put(SHOP, ENCRYPTED + "waits for pods");
    log.pass(seconds);
    deleteAll(SETTINGS, 0, 5);
    log.delete(SHOP);

    assertThat(candidates(this::wholeCluster))
        .containsExactly(Long.toString(intact + 1), Long.toString(intact));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3600})
  void startsWholeClusterBeforeNamespaceThatHasLostNoKeyYet(int seconds) throws Exception {
    putAll("/routes/", 30);
    deleteAll("/routes/", 0, 30);
    log.pass(3600);
    createShop(5);
    long before = log.revision();
    log.putObject(SHOP, true);
    log.pass(seconds);

    assertThat(wholeCluster()).isEqualTo(before);
    assertThat(recent()).first().asString().startsWith("namespace shop");
  }

  @Test
  void listsEncryptedNamespaceThatMayStillWait() throws Exception {
    log.put("/registry/namespaces/kube-system", ENCRYPTED);
    log.put(SHOP, ENCRYPTED);
    putAll("/routes/", 30);
    long older = log.revision();
    deleteAll("/routes/", 0, 30);
    log.pass(3600);
    assertThat(wholeCluster()).isEqualTo(older);

    long intact = log.revision();
    log.put(SHOP, ENCRYPTED + "marked");
    log.put(SHOP, ENCRYPTED + "waits for pods");

    assertThat(candidates(this::wholeCluster))
        .containsExactly(Long.toString(intact), Long.toString(older));
  }

  @Test
  void startsWholeClusterBeforeMarkOfDefinition() throws Exception {
    String definition =
        "/registry/apiextensions.k8s.io/customresourcedefinitions/shops.example.com";
    log.putObject(definition, false);
    putAll("/registry/example.com/shops/default/", 30);
    log.putObject(definition, false);
    long before = log.revision();
    log.putObject(definition, true);
    deleteAll("/registry/example.com/shops/default/", 0, 30);
    log.delete(definition);

    assertThat(wholeCluster()).isEqualTo(before);
    assertThat(recent()).containsExactly("CRD shops.example.com, 30 objects");
  }

  @Test
  void leavesOutKeyThatWasDeletedBeforePause() throws Exception {
    putAll("/routes/", 5);
    log.delete("/routes/0");
    log.pass(31);
    deleteAll("/routes/", 1, 5);

    assertThat(find(ROUTES).keys)
        .containsOnlyKeys("/routes/1", "/routes/2", "/routes/3", "/routes/4");
  }

  @Test
  void joinsLoopAcrossAbsenceOfAgentAndSaysSo() throws Exception {
    putAll("/routes/", 5);
    deleteAll("/routes/", 0, 2);
    log.stopAgent();
    deleteAll("/routes/", 2, 5);
    log.pass(3600);

    Answer found = find(ROUTES);

    assertThat(found.keys).hasSize(5);
    assertThat(found.deletion.doubts())
        .singleElement()
        .asString()
        .contains("no agent was running", "/routes/0, /routes/1");
  }

  @Test
  void doesNotClaimTimeOfDeletionThatNoAgentSaw() throws Exception {
    putAll("/routes/", 5);
    log.stopAgent();
    deleteAll("/routes/", 0, 5);
    log.pass(3600);

    Deletion found = find(ROUTES).deletion;

    assertThat(found.when(log.now())).startsWith("at or before");
    assertThat(found.doubts()).singleElement().asString().contains("no agent was running");
  }

  @Test
  void skipsEntriesOfOtherKeysAndOfLeases() throws Exception {
    log.startControlPlane();
    putAll(SETTINGS, 5);
    log.stayBusy(1500, 1);
    log.delete(SETTINGS + 0);
    log.stayBusy(1500, 1);
    Instant began = log.now();
    deleteAll(SETTINGS, 1, 5);
    log.stayBusy(1500, 1);
    log.catchUp();
    CountingStore counted =
        new CountingStore(ObjectStores.open(folder.resolve("repository").toString()));

    Deletion found =
        new DeletionFinder(Repository.open(counted), LINEAGE, folder)
            .recent(bytes(SETTINGS), ObjectStorage.DEFAULT, 200_000, 1)
            .get(0);

    assertThat(found.keys()).isEqualTo(4);
    assertThat(found.at()).isEqualTo(began);
    assertThat(found.doubts()).isEmpty();
    assertThat(counted.takeReads()).hasSizeLessThan(100);
  }

  @Test
  void noticesAbsenceOfAgentInSkippedEntries() throws Exception {
    putAll("/routes/", 5);
    log.stayBusy(700, 1);
    log.stopAgent();
    log.stayBusy(600, 1);
    log.resumeAgent();
    log.stayBusy(700, 1);
    deleteAll("/routes/", 0, 5);

    assertThat(find(ROUTES).deletion.capturedLate()).isTrue();
  }

  /** With many writes, the search begins after the pause that shows the absence. */
  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void takesPausesFromLeasesWhileAgentCatchesUp(int writesPerSecond) throws Exception {
    log.startControlPlane();
    putAll(SETTINGS, 5);
    log.stopAgent();
    log.stayBusy(100, writesPerSecond);
    long before = log.revision();
    deleteAll(SETTINGS, 0, 2);
    log.stayBusy(40, 1);
    deleteAll(SETTINGS, 2, 5);
    log.stayBusy(600, 1);

    Answer found = find(DeletionScope.ofPrefixes(List.of(bytes(SETTINGS))), after(before));

    assertThat(found.keys).containsOnlyKeys(SETTINGS + 0, SETTINGS + 1);
    assertThat(found.deletion.doubts()).isEmpty();
  }

  @Test
  void takesTimeOfDeletionThatBeginsAnEntry() throws Exception {
    putAll("/routes/", 5);
    log.stayBusy(60, 1);
    Undo undo = Undo.ofDeletions(log.revision() + 1, log.revision() + 5);
    deleteAll("/routes/", 0, 5);

    assertThat(find(ROUTES, named(undo)).deletion.capturedLate()).isFalse();
  }

  @Test
  void isNotMisledByKeysThatComeAndGo() throws Exception {
    putAll("/routes/", 40);
    churn(0, 100);
    for (int i = 0; i < 40; i++) {
      log.delete("/routes/" + i);
      if (i % 5 == 2) {
        churn(1000 + i, 1);
      }
    }
    churn(2000, 100);

    Answer found = find(ROUTES, LAST_LARGE);

    assertThat(found.keys.keySet()).filteredOn(key -> !key.contains("temporary")).hasSize(40);
    // Number 99 went right before the loop, and those from 1000 on during it.
    assertThat(found.keys.keySet())
        .allMatch(key -> key.matches("/routes/(\\d+|temporary(99|10..))"));
  }

  @Test
  void passesOverSmallLaterDeletionOnlyForMassDeletion() throws Exception {
    putAll("/routes/", 30);
    long mass = log.revision();
    deleteAll("/routes/", 0, 25);
    log.pass(300);
    long small = log.revision();
    log.delete("/routes/29");

    Deletion large = find(ROUTES, LAST_LARGE).deletion;

    assertThat(large.before()).isEqualTo(mass);
    assertThat(large.doubts()).singleElement().asString().contains("deleted later", "/routes/29");
    assertThat(find(ROUTES).deletion.before()).isEqualTo(small);
    assertThat(find(ROUTES, after(mass)).deletion.before()).isEqualTo(mass);
    assertThat(find(ROUTES, DeletionChoice.LAST.upTo(small)).deletion.before()).isEqualTo(mass);
  }

  @Test
  void findsSameDeletionAgainAfterItsRestoreButNotAfterNextOne() throws Exception {
    putAll("/routes/", 30);
    long first = log.revision();
    deleteAll("/routes/", 0, 30);
    log.pass(60);
    putAll("/routes/", 30);
    assertThat(find(ROUTES, LAST_LARGE).deletion.before()).isEqualTo(first);
    assertThat(recent()).isEmpty();

    long second = log.revision();
    deleteAll("/routes/", 0, 4);

    assertThat(find(ROUTES, LAST_LARGE).deletion.before()).isEqualTo(second);
  }

  @Test
  void ignoresExpiryOfLeaseThatWasGrantedBeforeTheLog() throws Exception {
    putAll("/routes/", 3);
    for (int i = 0; i < 30; i++) {
      log.put("/routes/leased" + i, bytes("up"), 5);
    }
    writeElsewhere(90_000);
    log.pass(300);
    long before = log.revision();
    deleteAll("/routes/", 0, 3);
    log.pass(300);
    deleteAll("/routes/leased", 0, 30);

    assertThat(find(ROUTES).deletion.before()).isEqualTo(before);
  }

  @Test
  void findsDeletionInGapAndNamesTheGap() throws Exception {
    putAll("/routes/", 5);
    long before = log.revision();
    log.stopAgent();
    log.put("/routes/1", "never captured");
    deleteAll("/routes/", 0, 5);
    log.pass(60);
    log.base(Reason.COMPACTED);

    Answer found = find(ROUTES);

    assertThat(found.deletion.before()).isEqualTo(before);
    assertThat(found.keys).hasSize(5);
    assertThat(found.deletion.doubts()).anyMatch(doubt -> doubt.contains("lacks the revisions"));
  }

  @Test
  void findsMarkedDeletionAfterRetentionHasRemovedItsLog() throws Exception {
    createShop(5);
    log.catchUp();
    long before = log.revision();
    new Marks(log.repository.log(LINEAGE)).add(before, Clock.fixed(log.now(), ZoneOffset.UTC));
    log.pass(60);
    deleteShop(0, 5);
    for (int base = 0; base < 3; base++) {
      log.pass(7200);
      log.put("/other", "" + base);
      log.base(Reason.REQUESTED);
    }
    Expiry.run(
        log.repository,
        LINEAGE,
        RetentionPolicy.parse("any point for 1 h"),
        Clock.fixed(log.now(), ZoneOffset.UTC));
    assertThat(
            new RepositorySource(log.repository, LINEAGE).recoveryPoints().findCovering(before + 3))
        .isEmpty();

    assertThat(find(NAMESPACE).deletion.before()).isEqualTo(before);
  }

  @Test
  void correctsReportOfEarlierBuild() throws Exception {
    createShop(5);
    long guessed = log.revision();
    log.putObject("/registry/secrets/shop/payment", false);
    long before = log.revision();
    deleteShop(0, 5);
    log.catchUp();
    new DeletionReports(log.repository, LINEAGE)
        .add(new DeletionIncident(guessed, log.now(), "the namespace shop was deleted"));

    assertThat(new LineageResolver(log.repository, Clock.systemUTC()).moments().stream().skip(1))
        .singleElement()
        .returns(before, RecoveryMoment::revision)
        .returns("before the namespace shop was deleted", RecoveryMoment::description);
  }

  @Test
  void givesMarkTheTimeOfItsRevision() throws Exception {
    log.pass(10);
    log.put("/a", "1");
    Instant written = log.now();
    log.pass(600);
    log.put("/a", "2");
    log.catchUp();
    new Marks(log.repository.log(LINEAGE)).add(log.revision() - 1, Clock.systemUTC());

    assertThat(new LineageResolver(log.repository, Clock.systemUTC()).moments().get(1).at())
        .isEqualTo(written);
  }

  @Test
  void listsRecentDeletionsApart() throws Exception {
    createShop(5);
    putAll("/routes/", 3);
    log.putObject("/registry/secrets/billing/key", false);
    log.putObject("/registry/pods/billing/web", false);
    deleteShop(0, 5);
    deleteAll("/routes/", 0, 3);
    log.delete("/registry/secrets/billing/key");
    log.delete("/registry/pods/billing/web");

    assertThat(recent())
        .containsExactly(
            "secrets/billing/key", "3 keys below /routes/", "namespace shop, 6 objects");
  }

  @Test
  void listsDeletionsOfComparableSizeInsteadOfChoosing() throws Exception {
    putAll("/routes/", 50);
    long first = log.revision() + 1;
    deleteAll("/routes/", 0, 25);
    log.pass(6);
    deleteAll("/routes/", 25, 35);
    log.pass(6);
    log.put("/routes/40", "a good change");
    log.delete("/routes/41");
    Undo mistake = Undo.ofDeletions(first + 25, first + 34);

    for (DeletionChoice vague : List.of(DeletionChoice.LAST, LAST_LARGE, DeletionChoice.UNNAMED)) {
      assertThat(candidates(() -> find(ROUTES, vague)))
          .contains(mistake.toString(), Undo.ofDeletions(first, first + 24).toString());
    }
    assertThat(recent())
        .containsExactly("/routes/41", "10 keys below /routes/", "25 keys below /routes/");
    assertThat(find(ROUTES, named(mistake)).keys)
        .hasSize(10)
        .containsKeys("/routes/25", "/routes/34");
  }

  @Test
  void takesWholeLoopForUndoThatNamesOnlyItsStart() throws Exception {
    putAll("/routes/", 50);
    long before = log.revision();
    deleteAll("/routes/", 0, 20);
    log.pass(8);
    deleteAll("/routes/", 20, 40);
    log.pass(60);
    deleteAll("/routes/", 40, 50);

    assertThat(find(ROUTES, after(before)).keys).hasSize(40);
  }

  @Test
  void takesObjectsOfNamespaceThatHasLostNoneYet() throws Exception {
    createShop(2);
    log.putObject("/registry/pods/shop/slow", false);
    log.putObject(SHOP, true);
    Undo undo = Undo.ofDeletions(log.revision(), log.revision());
    Map<String, String> atOnce = find(NAMESPACE, named(undo)).keys;
    log.delete("/registry/pods/shop/slow");
    deleteShop(0, 2);

    assertThat(atOnce).hasSize(5).isEqualTo(find(NAMESPACE, named(undo)).keys);
    assertThat(atOnce.values()).noneMatch(value -> value.contains("deletionTimestamp"));
  }

  @Test
  void takesObjectThatWentWithItsNamespace() throws Exception {
    createShop(2);
    deleteShop(0, 2);

    assertThat(find(DeletionScope.ofKey(bytes(SETTINGS + 1))).keys).containsOnlyKeys(SETTINGS + 1);
  }

  @Test
  void listsRevisionsOfWholeClusterUnlessEarlierDeletionWasUndone() throws Exception {
    putAll("/routes/", 30);
    putAll("/users/", 30);
    long routes = log.revision();
    deleteAll("/routes/", 0, 30);
    log.pass(60);
    long users = log.revision();
    deleteAll("/users/", 0, 30);
    log.pass(60);

    assertThat(candidates(this::wholeCluster)).containsExactly("" + users, "" + routes);

    putAll("/routes/", 30);
    putAll("/users/", 30);
    log.pass(60);
    long again = log.revision();
    deleteAll("/users/", 0, 30);
    assertThat(wholeCluster()).isEqualTo(again);
  }

  @Test
  void findsDeletionAfterDamagedObject() throws Exception {
    putAll("/routes/", 30);
    loseInDamagedObject(0);

    assertThatThrownBy(() -> find(ROUTES)).isInstanceOf(CorruptDataException.class);

    long before = log.revision();
    deleteAll("/routes/", 0, 30);
    assertThat(find(ROUTES).keys).hasSize(30);
    assertThat(recent()).containsExactly("30 keys below /routes/");
    assertThat(wholeCluster()).isEqualTo(before);

    BackupContents contents = new BackupContents(log.repository, LINEAGE, folder);
    assertThat(contents.loggedChanges(KeyRange.all(), 1, log.revision(), version -> {})).isFalse();
    assertThat(contents.loggedChanges(KeyRange.all(), before, log.revision(), version -> {}))
        .isTrue();
  }

  @Test
  void refusesPhraseForDeletionThatBeganInDamagedObject() throws Exception {
    putAll("/routes/", 50);
    loseInDamagedObject(10);
    Undo rest = Undo.ofDeletions(log.revision() + 1, log.revision() + 40);
    deleteAll("/routes/", 10, 50);

    assertThat(candidates(() -> find(ROUTES))).containsExactly(rest.toString());
    assertThat(candidates(this::wholeCluster)).containsExactly("" + (rest.first() - 1));
    assertThat(find(ROUTES, named(rest)).keys).hasSize(40);
  }

  @Test
  void listsRevisionsIfEncryptedObjectsMayHaveWaitedForFinalizers() throws Exception {
    for (int i = 0; i < 30; i++) {
      log.put(SETTINGS + i, ENCRYPTED);
    }
    long intact = log.revision();
    for (int i = 0; i < 30; i++) {
      log.put(SETTINGS + i, ENCRYPTED + "marked");
    }
    log.pass(3600);
    long marked = log.revision();
    deleteAll(SETTINGS, 0, 30);

    assertThat(candidates(this::wholeCluster)).containsExactly("" + marked, "" + intact);
  }

  @Test
  void judgesEachDeletionByTheSizeThatItsGroupHadThen() throws Exception {
    putAll("/queue/", 30);
    long before = log.revision();
    deleteAll("/queue/", 0, 30);
    log.pass(3600);
    putAll("/queue/", 400);
    for (int batch = 0; batch < 3; batch++) {
      deleteAll("/queue/", 30 * batch, 30 * batch + 30);
      log.pass(60);
    }

    assertThat(wholeCluster()).isEqualTo(before);
  }

  @Test
  void listsEarlierDeletionIfTheLastObjectsMayComeAndGo() throws Exception {
    String handles = "/registry/crd.projectcalico.org/ipamhandles/";
    putAll(SETTINGS, 30);
    putAll(handles, 100);
    long mistake = log.revision();
    deleteAll(SETTINGS, 0, 30);
    log.pass(3600);
    long routine = log.revision();
    deleteAll(handles, 0, 40);

    assertThat(candidates(this::wholeCluster)).containsExactly("" + routine, "" + mistake);
  }

  @Test
  void passesOverOldLeasesThatEndForWholeCluster() throws Exception {
    putAll("/routes/", 30);
    for (int i = 0; i < 40; i++) {
      log.put("/services/" + i, bytes("up"), 5);
    }
    writeElsewhere(50_000);
    log.pass(3600);
    long before = log.revision();
    deleteAll("/routes/", 0, 30);
    log.pass(3600);
    deleteAll("/services/", 0, 40);

    assertThat(wholeCluster()).isEqualTo(before);
  }

  @Test
  void takesManySmallFoldersAsOneMassDeletion() throws Exception {
    for (int i = 0; i < 10; i++) {
      putAll("/tenant" + i + "/", 3);
    }
    long before = log.revision();
    for (int i = 0; i < 10; i++) {
      deleteAll("/tenant" + i + "/", 0, 3);
    }

    assertThat(wholeCluster()).isEqualTo(before);
  }

  @Test
  void leavesOutKeyThatWasDeletedBeforeTheOthersLastChange() throws Exception {
    putAll("/routes/", 8);
    log.delete("/routes/0");
    log.put("/routes/1", "changed");
    deleteAll("/routes/", 1, 8);

    assertThat(find(ROUTES).keys).hasSize(7).containsEntry("/routes/1", "changed");
  }

  @Test
  @Tag("slow")
  void findsLargeDeletionBehindVeryManySmallOnes() throws Exception {
    putAll("/routes/", 30);
    long before = log.revision();
    deleteAll("/routes/", 0, 30);
    log.pass(600);
    for (int i = 0; i < 31_000; i++) {
      log.put("/routes/lock", "");
      log.delete("/routes/lock");
    }

    assertThat(find(ROUTES, LAST_LARGE).deletion.before()).isEqualTo(before);
  }

  @Test
  void countsDamagedHeaderOnlyForRevisionsThatItMayHide() throws Exception {
    putAll("/routes/", 3);
    log.catchUp();
    long intact = log.revision();
    List<Path> known = files();
    deleteAll("/routes/", 0, 3);
    log.catchUp();
    List<Path> entries = files().stream().filter(file -> !known.contains(file)).toList();
    log.base(Reason.REQUESTED);
    long based = log.revision();
    putAll("/routes/", 3);
    log.catchUp();
    for (Path entry : entries) {
      Files.delete(entry);
      Files.write(entry, new byte[100]);
    }
    BackupContents contents = new BackupContents(log.repository, LINEAGE, folder);

    assertThat(contents.loggedChanges(KeyRange.all(), 1, intact, version -> {})).isTrue();
    assertThat(contents.loggedChanges(KeyRange.all(), intact, based, version -> {})).isFalse();
    assertThat(contents.history(KeyRange.all(), intact, Long.MAX_VALUE, (version, row) -> {}))
        .isFalse();
    assertThat(contents.history(KeyRange.all(), based, Long.MAX_VALUE, (version, row) -> {}))
        .isTrue();
  }

  /** Deletes the first routes in an object of the log, takes a base, and damages that object. */
  private void loseInDamagedObject(int routes) throws Exception {
    log.catchUp();
    List<Path> known = files();
    for (int i = 0; i < 50; i++) {
      log.put("/old/" + i, UUID.randomUUID().toString());
    }
    deleteAll("/routes/", 0, routes);
    log.catchUp();
    Path object =
        files().stream()
            .filter(file -> !known.contains(file))
            .max(Comparator.comparingLong(file -> file.toFile().length()))
            .orElseThrow();
    log.put("/old/after", "");
    log.catchUp();
    log.base(Reason.REQUESTED);
    byte[] bytes = Files.readAllBytes(object);
    bytes[bytes.length / 2] ^= 1;
    Files.delete(object);
    Files.write(object, bytes);
  }

  private static DeletionChoice named(Undo undo) {
    return DeletionChoice.of(RecoveryTarget.of(undo)).orElseThrow();
  }

  private static DeletionChoice after(long revision) {
    return named(Undo.ofDeletionFrom(revision + 1));
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve("repository"))) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  private static List<String> candidates(ThrowingCallable search) {
    return catchThrowableOfType(AmbiguousDeletionException.class, search).candidates().stream()
        .map(AmbiguousDeletionException.Candidate::at)
        .toList();
  }

  private void createShop(int settings) throws Exception {
    log.putObject(SHOP, false);
    log.putObject("/registry/deployments/shop/web", false);
    putAll(SETTINGS, settings);
  }

  private void deleteShop(int from, int to) throws Exception {
    log.putObject(SHOP, true);
    log.pass(5);
    deleteAll(SETTINGS, from, to);
    log.delete("/registry/deployments/shop/web");
    log.delete(SHOP);
  }

  private void putAll(String prefix, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      log.putObject(prefix + i, false);
    }
  }

  private void deleteAll(String prefix, int from, int to) throws Exception {
    for (int i = from; i < to; i++) {
      log.delete(prefix + i);
    }
  }

  private void churn(int first, int count) throws Exception {
    for (int i = first; i < first + count; i++) {
      log.put("/routes/temporary" + i, "");
      log.pass(1);
      log.delete("/routes/temporary" + i);
    }
  }

  /** Enough that the finder must read further back than it does at first. */
  private void writeElsewhere(int revisions) throws Exception {
    for (int i = 0; i < revisions; i++) {
      log.put("/other", "");
    }
  }

  private Answer find(DeletionScope scope) throws Exception {
    return find(scope, DeletionChoice.LAST);
  }

  private Answer find(DeletionScope scope, DeletionChoice choice) throws Exception {
    log.catchUp();
    DeletedSelection selection = new DeletedSelection(List.of(scope), List.of(), choice);
    try (StateBeforeDeletion state =
        StateBeforeDeletion.find(log.repository, LINEAGE, selection, folder).orElseThrow()) {
      Map<String, String> keys = new TreeMap<>();
      state
          .state()
          .rows(
              scope.range(),
              row -> {
                if (state.contains(row.key())) {
                  keys.put(row.key().toStringUtf8(), row.keyValue().getValue().toStringUtf8());
                }
              });
      return new Answer(state.deletions().get(0), keys);
    }
  }

  private long wholeCluster() throws Exception {
    log.catchUp();
    return new LineageResolver(log.repository, Clock.systemUTC())
        .toRestore(RecoveryTarget.beforeLast(RecoveryTarget.Incident.MASS_DELETION))
        .revision();
  }

  private List<String> recent() throws Exception {
    log.catchUp();
    return new DeletionFinder(log.repository, LINEAGE, folder)
        .recent(ByteString.EMPTY, ObjectStorage.DEFAULT, 200_000, 10).stream()
            .map(Deletion::subject)
            .toList();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
