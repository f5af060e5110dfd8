package io.lodestone.cli.option;

import io.lodestone.api.Consent;
import io.lodestone.api.Harm;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Option;

/** The option {@code --no-encryption}: the consent to a new repository that is not encrypted. */
@NullMarked
public final class NoEncryptionOption {
  public static final String NAME = "--no-encryption";

  @Option(names = NAME, description = "do not encrypt the backup")
  private boolean given;

  public boolean isGiven() {
    return given;
  }

  public Consent consent() {
    return given ? Consent.to(Harm.Kind.LOST_ENCRYPTION) : Consent.NONE;
  }
}
