package io.lodestone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Every reference to a page of the manual leads somewhere. */
final class LinksTest {
  private static final Pattern PATH_OF_PAGE = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");
  private static final Pattern SOURCE_FILE =
      Pattern.compile("[\\w-]+|.*\\.(java|jte|js|xml|yaml|txt|options|service|md)");
  private static final Set<String> NOT_SOURCES = Set.of("target", ".git", "stored");

  @Test
  void everyRelativeLinkHasItsFileAndAnchor() throws IOException {
    List<String> broken = new ArrayList<>();
    for (ManualPage page : ManualPage.all()) {
      page.relativeLinks().stream()
          .filter(link -> !exists(page.file(), link))
          .forEach(link -> broken.add(page + ": " + link));
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void everyPageThatTheSourcesNameExists() throws IOException {
    List<String> named = new ArrayList<>();
    for (Path source : sources()) {
      PATH_OF_PAGE
          .matcher(Files.readString(source, StandardCharsets.ISO_8859_1))
          .results()
          .map(MatchResult::group)
          .forEach(named::add);
    }
    Path readme = ManualPage.PROJECT.resolve("README.md");
    assertThat(named).isNotEmpty().filteredOn(path -> !exists(readme, path)).isEmpty();
  }

  @Test
  void theIndexLinksToEveryGuideAndReferencePage() throws IOException {
    List<String> pages =
        ManualPage.all().stream()
            .map(page -> page.toString().replaceFirst("^docs/", ""))
            .filter(path -> path.matches("(guides|reference)/.*"))
            .toList();
    assertThat(ManualPage.named("README.md").relativeLinks()).containsAll(pages);
  }

  private static boolean exists(Path from, String link) {
    String[] parts = link.split("#", 2);
    Path target = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]);
    return Files.exists(target)
        && (parts.length == 1 || ManualPage.read(target).anchors().contains(parts[1]));
  }

  static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>();
    Files.walkFileTree(
        ManualPage.PROJECT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return NOT_SOURCES.contains(folder.getFileName().toString())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()
                && SOURCE_FILE.matcher(file.getFileName().toString()).matches()) {
              sources.add(file);
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return sources;
  }
}
