package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.deque.html.axecore.args.AxeRunOptions;
import com.deque.html.axecore.playwright.AxeBuilder;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import io.lodestone.console.text.Formats;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A person at a browser, who finds things by their roles and names. Closing it fails if a script
 * has failed, a dialog has opened, the content security policy was violated, or another host was
 * asked.
 */
final class Visitor implements AutoCloseable {
  private static final double PATIENCE_MILLIS = 40_000;

  /**
   * If set, each page that is inspected is also pictured there, wide and narrow, light and dark.
   */
  private static final Optional<Path> PICTURES =
      Optional.ofNullable(System.getProperty("lodestone.console.pictures")).map(Path::of);

  private final Page page;
  private final URI console;
  private final List<String> incidents = new ArrayList<>();

  Visitor(Page page, URI console) {
    this.page = page;
    this.console = console;
    page.setDefaultTimeout(PATIENCE_MILLIS);
    page.onPageError(incidents::add);
    page.onDialog(
        dialog -> {
          incidents.add("a dialog: " + dialog.message());
          dialog.dismiss();
        });
    page.onConsoleMessage(
        message -> {
          if (message.text().contains("Content Security Policy")) {
            incidents.add(message.text());
          }
        });
    page.onRequest(
        request -> {
          if (!request.url().startsWith("http://127.0.0.1:")) {
            incidents.add("a request for " + request.url());
          }
        });
  }

  Page page() {
    return page;
  }

  Visitor open(String path) {
    page.navigate(console.resolve(path).toString());
    return this;
  }

  Visitor follow(String link) {
    page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName(link).setExact(true))
        .first()
        .click();
    page.waitForLoadState();
    return this;
  }

  /** Follows the link in the page's content that has this text among other. */
  Visitor choose(String text) {
    page.locator("main a").filter(new Locator.FilterOptions().setHasText(text)).first().click();
    page.waitForLoadState();
    return this;
  }

  Visitor press(String button) {
    button(button).click();
    page.waitForLoadState();
    return this;
  }

  Locator button(String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  Visitor type(String label, String text) {
    page.getByLabel(label, new Page.GetByLabelOptions().setExact(true)).fill(text);
    return this;
  }

  /** Waits until the page's content has each text. */
  Visitor sees(String... texts) {
    for (String text : texts) {
      PlaywrightAssertions.assertThat(page.locator("main"))
          .containsText(
              text,
              new LocatorAssertions.ContainsTextOptions()
                  .setTimeout(PATIENCE_MILLIS)
                  .setUseInnerText(true));
    }
    return this;
  }

  Visitor seesNo(String text) {
    PlaywrightAssertions.assertThat(page.locator("main"))
        .not()
        .containsText(
            text,
            new LocatorAssertions.ContainsTextOptions()
                .setTimeout(PATIENCE_MILLIS)
                .setUseInnerText(true));
    return this;
  }

  /** Carries out the action whose plan is shown, and waits for its end. */
  Visitor confirm(String button) {
    return press(button).sees("Done.");
  }

  /**
   * Checks the page with axe-core, wide in light colours and as on a phone in dark ones. Nothing
   * may reach beyond the window.
   */
  Visitor inspect(String name) {
    check(name, 1440, ColorScheme.LIGHT);
    check(name, 390, ColorScheme.DARK);
    if (PICTURES.isPresent()) {
      check(name, 390, ColorScheme.LIGHT);
      check(name, 1440, ColorScheme.DARK);
    }
    page.setViewportSize(1440, 900);
    return this;
  }

  /** Inspects a variant of a page only if pictures are made, since that takes a second. */
  Visitor picture(String name) {
    return PICTURES.isPresent() ? inspect(name) : this;
  }

  private void check(String name, int width, ColorScheme colours) {
    page.setViewportSize(width, 900);
    page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(colours));
    String view = name + "-" + width + "-" + Formats.token(colours);
    PICTURES.ifPresent(
        folder ->
            page.screenshot(
                new Page.ScreenshotOptions()
                    .setPath(folder.resolve(view + ".png"))
                    .setFullPage(true)));
    AxeRunOptions onlyViolations = new AxeRunOptions();
    onlyViolations.setResultTypes(List.of("violations")); // describing what passes takes long
    new AxeBuilder(page)
        .options(onlyViolations)
        .setLegacyMode(true) // without frames, it needs no second page
        .analyze()
        .getViolations()
        .forEach(
            rule ->
                incidents.add(
                    view + ": " + rule.getId() + " at " + rule.getNodes().get(0).getHtml()));
    if (page.evaluate("document.documentElement.scrollWidth > innerWidth").equals(true)) {
      incidents.add(view + " is wider than the window");
    }
  }

  @Override
  public void close() {
    page.context().close();
    assertThat(incidents).isEmpty();
  }
}
