package io.lodestone.cli.hint;

import io.lodestone.operator.client.StatefulSetRemedy;
import org.jspecify.annotations.NullMarked;

/** The flags for the remedies about a StatefulSet. {@link Hints} adds them to a hint. */
@NullMarked
final class StatefulSetRemedies {
  private StatefulSetRemedies() {}

  static String text(StatefulSetRemedy remedy) {
    return switch (remedy) {
      case NAME_REPOSITORY -> "--repository and --keyset";
      case RESET_ROOT_PASSWORD -> "--reset-root-password";
    };
  }
}
