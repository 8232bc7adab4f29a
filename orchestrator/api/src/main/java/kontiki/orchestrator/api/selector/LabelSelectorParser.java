package kontiki.orchestrator.api.selector;

import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.selector.Requirement.Operator;
import kontiki.orchestrator.api.value.Names;

/** Parses the string form of a label selector (apimachinery, pkg/labels). */
final class LabelSelectorParser {
  private final String text;
  private int position;

  LabelSelectorParser(String text) {
    this.text = text;
  }

  List<Requirement> requirements() {
    List<Requirement> requirements = new ArrayList<>();
    do {
      requirements.add(requirement());
      skipWhitespace();
    } while (consume(','));
    if (position < text.length()) {
      throw syntaxError("',' or the end");
    }
    return requirements;
  }

  private Requirement requirement() {
    skipWhitespace();
    if (consume('!')) {
      return new Requirement(key(), Operator.DOES_NOT_EXIST, List.of());
    }
    String key = key();
    skipWhitespace();
    if (position == text.length() || text.charAt(position) == ',') {
      return new Requirement(key, Operator.EXISTS, List.of());
    }
    if (consume('=')) {
      consume('=');
      return new Requirement(key, Operator.IN, List.of(labelValue()));
    }
    if (text.startsWith("!=", position)) {
      position += 2;
      return new Requirement(key, Operator.NOT_IN, List.of(labelValue()));
    }
    if (consume('>')) {
      return new Requirement(key, Operator.GREATER_THAN, List.of(number()));
    }
    if (consume('<')) {
      return new Requirement(key, Operator.LESS_THAN, List.of(number()));
    }
    return switch (readToken()) {
      case "in" -> new Requirement(key, Operator.IN, values());
      case "notin" -> new Requirement(key, Operator.NOT_IN, values());
      default -> throw syntaxError("'=', '!=', '==', 'in', notin'");
    };
  }

  private String key() {
    skipWhitespace();
    String key = readToken();
    List<String> errors = Names.qualifiedName(key);
    if (!errors.isEmpty()) {
      throw new IllegalArgumentException(
          "unable to parse requirement: key: Invalid value: \"%s\": %s"
              .formatted(key, String.join("; ", errors)));
    }
    return key;
  }

  private String number() {
    String value = labelValue();
    if (!value.matches("-?\\d{1,18}")) {
      throw new IllegalArgumentException(
          "unable to parse requirement: values[0]: Invalid value: \"%s\": for 'Gt', 'Lt' operators, the value must be an integer"
              .formatted(value));
    }
    return value;
  }

  private String labelValue() {
    skipWhitespace();
    String value = readToken();
    List<String> errors = Names.labelValue(value);
    if (!errors.isEmpty()) {
      throw new IllegalArgumentException(
          "unable to parse requirement: values[0]: Invalid value: \"%s\": %s"
              .formatted(value, String.join("; ", errors)));
    }
    return value;
  }

  private List<String> values() {
    skipWhitespace();
    if (!consume('(')) {
      throw syntaxError("'('");
    }
    List<String> values = new ArrayList<>();
    do {
      values.add(labelValue());
      skipWhitespace();
    } while (consume(','));
    if (!consume(')')) {
      throw syntaxError("',' or ')'");
    }
    return values;
  }

  private String readToken() {
    int from = position;
    while (position < text.length() && "=!,()<> \t\r\n".indexOf(text.charAt(position)) < 0) {
      position++;
    }
    return text.substring(from, position);
  }

  private void skipWhitespace() {
    while (position < text.length() && " \t\r\n".indexOf(text.charAt(position)) >= 0) {
      position++;
    }
  }

  private boolean consume(char c) {
    if (position < text.length() && text.charAt(position) == c) {
      position++;
      return true;
    }
    return false;
  }

  private IllegalArgumentException syntaxError(String expected) {
    int end = Math.min(text.length(), position + 20);
    return new IllegalArgumentException(
        "unable to parse requirement: found '%s', expected: %s"
            .formatted(text.substring(position, end), expected));
  }
}
