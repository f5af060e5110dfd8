package io.lodestone.cli.output;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lodestone.kubernetes.codec.DecodedValue;
import io.lodestone.kubernetes.print.SecretMask;
import picocli.CommandLine.Option;

/** The option {@code --show-secrets}, without which the data of Kubernetes' Secrets are masked. */
public final class ShowSecretsOption {
  @Option(
      names = "--show-secrets",
      description = "show the data of Kubernetes Secrets, which is masked by default")
  private boolean show;

  boolean masks(ObjectNode object) {
    return !show && SecretMask.isSecret(object);
  }

  /** The object to print. An unreadable one says why, in a field that no API server accepts. */
  public ObjectNode shown(DecodedValue value) {
    return show ? SecretMask.revealed(value) : SecretMask.masked(value);
  }
}
