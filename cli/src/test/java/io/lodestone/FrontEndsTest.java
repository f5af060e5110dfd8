package io.lodestone;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import io.lodestone.restore.StreamTransfer;
import io.lodestone.restore.keys.KeyRestore;
import io.lodestone.restore.keys.SelectedKeys;
import io.lodestone.revisions.RevisionSink;
import io.lodestone.revisions.RevisionStream;
import io.lodestone.server.DataDirectorySink;
import org.junit.jupiter.api.Test;

/** Front ends parse, call the entry class of a job, and print. They assemble no job themselves. */
final class FrontEndsTest {
  private static final String[] FRONT_ENDS = {
    "io.lodestone.cli..", "io.lodestone.console..", "io.lodestone.operator..", "io.lodestone.ctl.."
  };

  private static final DescribedPredicate<JavaClass> PARTS_OF_JOBS =
      assignableTo(RevisionSink.class)
          .or(assignableTo(RevisionStream.class))
          .or(belongToAnyOf(StreamTransfer.class, SelectedKeys.class, KeyRestore.class));

  /**
   * The restore module lies below the store's, so a front end hands it {@code
   * DataDirectorySink::new}. The next test keeps it from using that sink itself.
   */
  @Test
  void frontEndsKnowNoSinksAndStreams() {
    noClasses()
        .that()
        .resideInAnyPackage(FRONT_ENDS)
        .should()
        .dependOnClassesThat(
            PARTS_OF_JOBS.and(DescribedPredicate.not(belongToAnyOf(DataDirectorySink.class))))
        .check(ArchitectureTest.HOUSE);
  }

  @Test
  void frontEndsCallNoSinkAndNoStream() {
    noClasses()
        .that()
        .resideInAnyPackage(FRONT_ENDS)
        .should()
        .callCodeUnitWhere(targetOwner(PARTS_OF_JOBS))
        .check(ArchitectureTest.HOUSE);
  }
}
