package io.lodestone.repository.keys;

import io.lodestone.api.LodestoneException;
import io.lodestone.repository.remedy.RepositoryRemedy;
import io.lodestone.settings.FilePaths;
import io.lodestone.settings.InvalidConfigException;
import io.lodestone.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.function.UnaryOperator;

/**
 * Opens a keyset from an address: {@code /path} or {@code file:/path} for a file, {@code env:NAME}
 * for the environment variable that holds the keyset, or an address that a {@link KeysetProvider}
 * knows. Any of them may hold a wrapped keyset, which names its key service itself.
 */
public final class Keysets {
  private Keysets() {}

  /**
   * Reads the keyset at {@code address}. One in a regular file is read again when the file changes.
   *
   * @param environment gives a variable's value, null if it is not set
   */
  public static Keyset open(String address, UnaryOperator<String> environment) throws IOException {
    String scheme = scheme(address);
    String reference = reference(address);
    if (scheme.equals("file") && Files.isRegularFile(file(reference))) {
      Path file = file(reference);
      return Keyset.following(file, () -> text(file), address, environment);
    }
    return Keyset.parse(read(address, environment), address, environment);
  }

  private static String scheme(String address) {
    if (address.contains("{")) {
      throw new InvalidConfigException(
          "a keyset was given instead of its address",
          "specify the file that contains it, or the variable as env:NAME");
    }
    if (address.startsWith("aws-kms:") || address.startsWith("hcvault:")) {
      throw new InvalidConfigException(
          "a wrapping key was given instead of the keyset",
          "specify the file with the keyset that this key wrapped");
    }
    int colon = address.indexOf(':');
    return colon > 0 ? address.substring(0, colon) : "file";
  }

  private static String reference(String address) {
    return address.substring(address.indexOf(':') + 1);
  }

  /** Returns the text at {@code address}, without parsing or unwrapping it. */
  public static String read(String address, UnaryOperator<String> environment) throws IOException {
    String scheme = scheme(address);
    List<String> known = new ArrayList<>();
    for (KeysetProvider provider : providers(environment)) {
      if (provider.scheme().equals(scheme)) {
        return provider.read(reference(address));
      }
      known.add(provider.scheme());
    }
    throw new InvalidConfigException(
        "'" + address + "' is not a keyset address", "the supported forms are " + known);
  }

  /**
   * Whether reading a keyset with this content, in any encoding, may contact a key service with the
   * credentials of this process.
   */
  public static boolean isWrapped(byte[] content) throws IOException {
    return WrappedKeyset.isWrapped(TextFile.ascii(content));
  }

  private static Path file(String reference) {
    return FilePaths.parse(reference.replaceFirst("^/+", "/"));
  }

  private static String text(Path file) {
    try {
      return TextFile.read(file);
    } catch (IOException e) {
      throw new LodestoneException(
          "cannot read the keyset " + file + ": " + TextFile.reason(e), TextFile.hint(e), e);
    }
  }

  private static List<KeysetProvider> providers(UnaryOperator<String> environment) {
    List<KeysetProvider> providers = new ArrayList<>();
    providers.add(new InFile());
    providers.add(new InEnvironment(environment));
    ServiceLoader.load(KeysetProvider.class).forEach(providers::add);
    return providers;
  }

  private static final class InFile implements KeysetProvider {
    @Override
    public String scheme() {
      return "file";
    }

    @Override
    public String read(String reference) throws IOException {
      try {
        return TextFile.read(file(reference));
      } catch (NoSuchFileException e) {
        throw new LodestoneException(
                "there is no keyset file " + reference,
                "check the path; only a new backup can use a new keyset",
                e)
            .remediedBy(RepositoryRemedy.MAKE_KEYSET);
      }
    }
  }

  private static final class InEnvironment implements KeysetProvider {
    private final UnaryOperator<String> environment;

    InEnvironment(UnaryOperator<String> environment) {
      this.environment = environment;
    }

    @Override
    public String scheme() {
      return "env";
    }

    @Override
    public String read(String reference) {
      String value = environment.apply(reference);
      if (value == null || value.isBlank()) {
        throw new LodestoneException(
                "the variable " + reference + " is not set",
                "put the keyset's JSON in it, or specify a file")
            .remediedBy(RepositoryRemedy.NAME_KEYSET_FILE);
      }
      return value;
    }
  }
}
