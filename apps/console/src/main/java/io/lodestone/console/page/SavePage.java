package io.lodestone.console.page;

import com.google.protobuf.ByteString;
import io.lodestone.console.action.Action;
import io.lodestone.console.action.ActionPlan;
import io.lodestone.console.action.Condition;
import io.lodestone.console.action.KeyWriteAction;
import io.lodestone.console.keys.JsonSyntax;
import io.lodestone.console.keys.KeyReader;
import io.lodestone.console.request.Parameters;
import java.io.IOException;
import java.util.Optional;

/**
 * What saving the editor's value will change, before it is written.
 *
 * @param form the editor's fields, which are sent again to save or to go on editing
 * @param brokenJson where the new value stops being JSON, if the present value is JSON
 */
public record SavePage(EditPage form, ActionPlan plan, Optional<String> brokenJson) {
  /** Fails as the write would if the key is no longer as the user saw it. */
  public static SavePage load(ConsoleRequest request) throws IOException, InterruptedException {
    EditPage form = EditPage.typed(request);
    Parameters typed = request.parameters();
    ByteString value = EditPage.typedValue(typed);
    Action put = KeyWriteAction.put(request.cluster(), typed, value);
    Condition.requireAll(put.conditions());
    Optional<String> brokenJson =
        KeyReader.live(request.cluster(), typed.key("key"), 0)
            .filter(present -> JsonSyntax.mistake(present.getValue()).isEmpty())
            .flatMap(json -> JsonSyntax.mistake(value));
    return new SavePage(form, put.plan(), brokenJson);
  }
}
