package io.lodestone.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.lodestone.sandbox.ProgramFolders;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the machine's Chromium for the tests of one class. Playwright downloads no browser. */
final class Chromium implements AutoCloseable {
  /** For {@code @EnabledIf}. */
  static final String IS_INSTALLED = "io.lodestone.console.Chromium#isInstalled";

  private final Playwright playwright;
  private final Browser browser;

  Chromium() {
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    browser =
        playwright
            .chromium()
            .launch(
                new BrowserType.LaunchOptions()
                    .setExecutablePath(program().orElseThrow())
                    .setArgs(List.of("--disable-gpu", "--disable-quic")));
  }

  static boolean isInstalled() {
    return program().isPresent();
  }

  /** The headless shell comes first: it does not draw a window around each page. */
  private static Optional<Path> program() {
    return Stream.of("chromium-headless-shell", "chromium", "chromium-browser")
        .flatMap(name -> ProgramFolders.find("chromium", "usr/bin", name).stream())
        .findFirst();
  }

  /** A browser with cookies of its own, which has opened {@code url}. */
  Visitor visit(URI url) {
    Page page =
        browser.newContext(new Browser.NewContextOptions().setViewportSize(1440, 900)).newPage();
    Visitor visitor = new Visitor(page, url.resolve("/"));
    page.navigate(url.toString());
    return visitor;
  }

  @Override
  public void close() {
    playwright.close();
  }
}
