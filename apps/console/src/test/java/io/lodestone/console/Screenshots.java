package io.lodestone.console;

import static org.awaitility.Awaitility.await;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.lodestone.sandbox.ChildProcess;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes the pictures in {@code docs/images} of {@code lodestone demo --console}. Only {@code
 * scripts/screenshots} runs it.
 */
final class Screenshots {
  private static final Path IMAGES = Path.of("../../docs/images");
  private static final Pattern LINK = Pattern.compile("http://\\S+token=\\w+");

  /** Enough for the charts to have a shape. */
  private static final int SAMPLES = 24;

  @Test
  void ofTheDemo(@TempDir Path folder) throws Exception {
    try (ChildProcess demo =
            ChildProcess.start(
                List.of("../../lodestone", "demo", "--console"), Map.of(), folder.resolve("log"));
        Chromium chromium = new Chromium()) {
      String output =
          await()
              .atMost(Duration.ofMinutes(3))
              .until(demo::output, text -> LINK.matcher(text).find());
      try (Visitor visitor =
          chromium.visit(
              URI.create(LINK.matcher(output).results().findFirst().orElseThrow().group()))) {
        visitor.follow("shop");
        await()
            .atMost(Duration.ofMinutes(4))
            .pollInSameThread()
            .pollInterval(Duration.ofSeconds(2))
            .until(
                () ->
                    visitor.page().locator("[data-readouts]").count() == 5
                        && visitor
                                .page()
                                .locator("[data-readouts]")
                                .last()
                                .getAttribute("data-readouts")
                                .split(";", -1)
                                .length
                            >= SAMPLES);
        take(visitor.seesNo("No drill has proved"), "cluster", ColorScheme.DARK);
        take(visitor.follow("Clusters").sees("staging"), "fleet", ColorScheme.LIGHT);

        Locator slider =
            visitor
                .open("/clusters/shop/changes?prefix=/config/")
                .page()
                .getByLabel("Point in the backup");
        slider.fill(Long.toString(Long.parseLong(slider.getAttribute("min")) + 5));
        visitor.sees("3 deleted").page().locator(".tick").first().waitFor();
        take(visitor, "moment", ColorScheme.LIGHT);
        take(visitor.follow("Backups"), "backups", ColorScheme.LIGHT);
      }
    }
  }

  private static void take(Visitor visitor, String name, ColorScheme colours) {
    Page page = visitor.page();
    page.setViewportSize(1280, 300); // the picture grows with the page
    page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(colours));
    page.mouse().move(0, 0);
    page.evaluate("document.activeElement.blur()");
    page.screenshot(
        new Page.ScreenshotOptions()
            .setFullPage(true)
            .setPath(IMAGES.resolve("console-" + name + ".png")));
  }
}
