package kontiki.orchestrator.api.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void roundTripsDocuments() {
    String text =
        "{\"z\":1,\"a\":[true,false,null,\"x\",1.5,-3,[],{}],\"big\":18446744073709551616,\"é\":\"😀"
            + " ü\"}";
    assertThat(Json.writeText(Json.parse(utf8(text)))).isEqualTo(text);
  }

  @Test
  void escapesLikeGo() {
    String odd = "<a&b>\u2028\"\\\n\t\u0001\u007f \ud800!";
    assertThat(Json.writeText(odd))
        .isEqualTo("\"\\u003ca\\u0026b\\u003e\\u2028\\\"\\\\\\n\\t\\u0001\u007f \ufffd!\"");
  }

  @ParameterizedTest
  @CsvSource({
    "5.0,5",
    "0.1,0.1",
    "1e20,100000000000000000000",
    "1e21,1e+21",
    "1.25e-7,1.25e-7",
    "0.000001,0.000001",
    "-1e-9,-1e-9",
    "123456789.125,123456789.125",
    "-0.0,-0"
  })
  void formatsNumbersLikeGo(double number, String expected) {
    assertThat(Json.writeText(number)).isEqualTo(expected);
  }

  @Test
  void reportsDuplicateFields() {
    List<String> twice = new ArrayList<>();
    Object value =
        Json.parse(
            utf8("{\"spec\":{\"c\":[{\"n\":1},{\"n\":1,\"n\":2}],\"c\":[]},\"k\":0,\"k\":7}"),
            JsonLimits.REQUEST,
            twice::add);
    assertThat(twice).containsExactly("spec.c[1].n", "spec.c", "k");
    assertThat(Json.writeText(value)).isEqualTo("{\"spec\":{\"c\":[]},\"k\":7}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "{\"a\":}", "[1,]", "{\"a\":1}x", "nul", "{a:1}", "'a'", "01"})
  void rejectsInvalidJson(String text) {
    assertThatThrownBy(() -> Json.parse(utf8(text))).isInstanceOf(TreeSyntaxException.class);
  }

  @Test
  void rejectsDocumentsOverLimits() {
    assertThatThrownBy(() -> Json.parse(utf8("[".repeat(501) + "]".repeat(501))))
        .hasMessageContaining("nested deeper than 500");
    assertThat(Json.parse(utf8("[".repeat(500) + "]".repeat(500)))).isNotNull();
    assertThatThrownBy(() -> Json.parse(new byte[100], new JsonLimits(10, 99, 10)))
        .hasMessageContaining("limit is 99");
    assertThatThrownBy(() -> Json.parse(utf8("[1,2,3]"), new JsonLimits(10, 99, 2)))
        .hasMessageContaining("more than 2 keys");
  }

  @Test
  void writesIndentedJson() {
    byte[] text = Json.writeIndented(JsonObject.of("a", 1, "b", List.of("x"), "c", List.of()));
    assertThat(new String(text, StandardCharsets.UTF_8))
        .isEqualTo("{\n  \"a\": 1,\n  \"b\": [\n    \"x\"\n  ],\n  \"c\": []\n}");
  }

  /** The general parser is the reference for the fast parser's results. */
  @Test
  void fastParserMatchesGeneralParser() {
    JsonLimits general = new JsonLimits(500, 1 << 20, 1 << 20);
    for (String document :
        List.of(
            "{}",
            "[]",
            " {\"a\" : [ ] }\n",
            "{\"a\":{\"b\":[1,-2,\"c\",true,false,null,{}]},\"\":\"\"}\n",
            "{\"k:{\\\"ip\\\":\\\"10.0.0.1\\\"}\":{\".\":{}}}",
            "{\"a\":\"\\u003cb\\u003e \\\\ \\/ \\n\\t\\r\\b\\u0000\\u20ac\\ud83d\\ude00\"}",
            "{\"gr\u00fc\u00dfe\":\"\u20ac \ud83d\ude00 \\n \ufffd\"}",
            "[0,-0,999999999999999999,1000000000000000000,9223372036854775808,1.5,-1e3]",
            "{\"twice\":1,\"twice\":2}",
            "\"text\"",
            "17")) {
      byte[] bytes = document.getBytes(StandardCharsets.UTF_8);
      assertThat(Json.parse(bytes, JsonLimits.TRUSTED))
          .as(document)
          .isEqualTo(Json.parse(bytes, general));
    }
  }

  @Test
  void rejectsInvalidTrustedJson() {
    for (String document :
        List.of(
            "",
            "{",
            "[",
            "\"a",
            "\"\\",
            "{\"a\"}",
            "{\"a\":}",
            "{\"a\":1,}",
            "[1,]",
            "[1}",
            "{}{}",
            "01",
            "-",
            "tru",
            "{a:1}",
            "[\"\\u12\"]",
            "[\"\\x\"]",
            "[\"\n\"]",
            "[".repeat(600) + "]".repeat(600))) {
      byte[] bytes = document.getBytes(StandardCharsets.UTF_8);
      assertThatThrownBy(() -> Json.parse(bytes, JsonLimits.TRUSTED))
          .as(document)
          .isInstanceOf(TreeSyntaxException.class);
    }
  }
}
