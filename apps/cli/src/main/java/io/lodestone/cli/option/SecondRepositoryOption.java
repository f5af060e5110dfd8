package io.lodestone.cli.option;

import io.lodestone.repository.objects.ObjectStores;
import io.lodestone.repository.storage.Repository;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --second-repository}: where a reader finds objects that are damaged. */
public final class SecondRepositoryOption {

  @Option(
      names = "--second-repository",
      paramLabel = "URI",
      converter = Converters.Repository.class,
      description =
          "a copy to read from if an object is damaged; default: the copy made by 'backup"
              + " copy' or the agent")
  private Optional<String> address = Optional.empty();

  public Optional<String> address() {
    return address;
  }

  void addTo(Repository repository) {
    address.map(ObjectStores::open).ifPresent(repository::addSecondRepository);
  }
}
