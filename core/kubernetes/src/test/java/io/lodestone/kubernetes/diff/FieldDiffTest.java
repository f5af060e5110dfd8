package io.lodestone.kubernetes.diff;

import static org.assertj.core.api.Assertions.assertThat;

import io.lodestone.kubernetes.TestJson;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FieldDiffTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{'a':null,'b':1} | {'b':2} | b",
        "{} | {'labels':{'a':'1','b':'2'}} | labels.a, labels.b",
        "{} | {'emptyDir':{}} | emptyDir",
        "{'env':[{'name':'b','value':'1'}]} | {'env':[{'name':'a'},{'name':'b','value':'2'}]} | env[name=a], env[name=b].value",
        "{'init':[{'name':'a'},{'name':'b'}]} | {'init':[{'name':'b'},{'name':'a'}]} | init[0].name, init[1].name",
        "{'rules':[{'verbs':['get']}]} | {'rules':[{'verbs':['get','list']}]} | rules[0].verbs",
        "{'rules':[{'a':1}]} | {'rules':[{'a':1},{'a':2}]} | rules"
      })
  void changedFieldsAreNamed(String before, String after, String paths) {
    assertThat(
            FieldChange.summary(
                FieldDiff.between(TestJson.json(before), TestJson.json(after), path -> false), 9))
        .isEqualTo(paths);
  }
}
