package io.lodestone.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import io.lodestone.console.audit.AuditEntry;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Confirms the undo whose plan is shown, as an impatient person does. */
@NullMarked
record UndoButton(Stage stage, Visitor visitor) {
  private static final String NAME = "Bring back";

  /** Fails unless one job starts, and ends as done. */
  void doubleClick() throws IOException {
    long started = startedJobs();
    // The first submission reaches the console, but its answer is never shown.
    visitor
        .sees("What this will do")
        .page()
        .evaluate(
            "() => { const form = document.querySelector('main form[method=post]');"
                + " fetch(form.action, {method: 'POST', keepalive: true, redirect: 'manual',"
                + " body: new URLSearchParams(new FormData(form))}); }");
    visitor.button(NAME).dblclick();
    visitor.sees("Done.");
    assertThat(startedJobs()).isEqualTo(started + 1);
  }

  /** Goes back to the plan, and confirms it again if the page lets the person do that. */
  void pressAfterBack() {
    visitor.page().goBack();
    Locator again = visitor.button(NAME);
    if (again.count() > 0 && again.isEnabled()) {
      visitor.press(NAME).sees("Activity").seesNo("Running");
    }
  }

  private long startedJobs() throws IOException {
    return stage.audit().stream()
        .filter(entry -> entry.result().equals(AuditEntry.STARTED))
        .count();
  }
}
