package kontiki.orchestrator.api.cel;

import com.google.re2j.PatternSyntaxException;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelSourceLocation;
import dev.cel.common.ast.CelConstant;
import dev.cel.common.ast.CelExpr;
import dev.cel.common.types.CelKind;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypes;
import dev.cel.common.types.SimpleType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;
import kontiki.orchestrator.api.value.GoDuration;
import kontiki.orchestrator.api.value.RegularExpressions;
import kontiki.orchestrator.api.value.Timestamps;

/**
 * Finds the errors that Kubernetes reports at compile time beyond type errors: malformed literal
 * arguments, list and map literals of mixed types, and functions that it does not have (cel-go,
 * cel/validator.go). Stored expressions are not checked, so they keep working. An instance handles
 * one expression on one thread.
 */
final class NewExpressionValidator {
  private static final Pattern FORMAT_CLAUSE = Pattern.compile("%%|%(?:\\.\\d+)?(.?)");

  /** The argument types of the clauses of {@code format()}. {@code %s} takes any type. */
  private static final Map<String, Set<CelKind>> CLAUSE_TYPES =
      Map.of(
          "d", Set.of(CelKind.INT, CelKind.UINT),
          "o", Set.of(CelKind.INT, CelKind.UINT),
          "b", Set.of(CelKind.INT, CelKind.UINT, CelKind.BOOL),
          "x", Set.of(CelKind.INT, CelKind.UINT, CelKind.STRING, CelKind.BYTES),
          "X", Set.of(CelKind.INT, CelKind.UINT, CelKind.STRING, CelKind.BYTES),
          "f", Set.of(CelKind.DOUBLE, CelKind.STRING),
          "e", Set.of(CelKind.DOUBLE, CelKind.STRING));

  private final CelAbstractSyntaxTree tree;
  private final List<CelIssue> issues = new ArrayList<>();

  private NewExpressionValidator(CelAbstractSyntaxTree tree) {
    this.tree = tree;
  }

  static List<CelIssue> validate(CelAbstractSyntaxTree tree) {
    NewExpressionValidator validator = new NewExpressionValidator(tree);
    validator.visit(tree.getExpr(), false);
    return validator.issues;
  }

  /**
   * @param inFormat whether the expression is part of a call of {@code format()}, where lists may
   *     mix types
   */
  private void visit(CelExpr expr, boolean inFormat) {
    List<CelExpr> children = new ArrayList<>();
    switch (expr.getKind()) {
      case SELECT -> children.add(expr.select().operand());
      case CALL -> {
        expr.call().target().ifPresent(children::add);
        children.addAll(expr.call().args());
        checkCall(expr, children);
      }
      case LIST -> children.addAll(expr.list().elements());
      case MAP ->
          expr.map().entries().forEach(each -> children.addAll(List.of(each.key(), each.value())));
      case STRUCT -> expr.struct().entries().forEach(each -> children.add(each.value()));
      case COMPREHENSION -> {
        CelExpr.CelComprehension macro = expr.comprehension();
        children.addAll(
            List.of(macro.iterRange(), macro.accuInit(), macro.loopStep(), macro.result()));
      }
      case CONSTANT, IDENT, NOT_SET -> {
        // These have no children.
      }
    }
    if (!inFormat) {
      checkHomogeneous(expr);
    }
    boolean isFormat =
        expr.getKind() == CelExpr.ExprKind.Kind.CALL && expr.call().function().equals("format");
    children.forEach(child -> visit(child, inFormat || isFormat));
  }

  private CelType type(CelExpr expr) {
    return tree.getType(expr.id()).orElse(SimpleType.DYN);
  }

  private void report(CelExpr expr, String message) {
    int offset = tree.getSource().getPositionsMap().getOrDefault(expr.id(), 0);
    issues.add(
        CelIssue.formatError(
            tree.getSource().getOffsetLocation(offset).orElse(CelSourceLocation.NONE), message));
  }

  private void checkHomogeneous(CelExpr expr) {
    if (expr.getKind() == CelExpr.ExprKind.Kind.LIST) {
      List<CelExpr> items = expr.list().elements();
      checkSameType(items, expr.list().optionalIndices().stream().map(items::get).toList());
    } else if (expr.getKind() == CelExpr.ExprKind.Kind.MAP) {
      List<CelExpr.CelMap.Entry> entries = expr.map().entries();
      checkSameType(entries.stream().map(CelExpr.CelMap.Entry::key).toList(), List.of());
      checkSameType(
          entries.stream().map(CelExpr.CelMap.Entry::value).toList(),
          entries.stream()
              .filter(CelExpr.CelMap.Entry::optionalEntry)
              .map(CelExpr.CelMap.Entry::value)
              .toList());
    }
  }

  private void checkSameType(List<CelExpr> values, List<CelExpr> optionalValues) {
    String expected = null;
    for (CelExpr value : values) {
      CelType type = type(value);
      boolean unwrap = optionalValues.contains(value) && !type.parameters().isEmpty();
      String actual = CelTypes.format(unwrap ? type.parameters().getFirst() : type);
      if (expected != null && !expected.equals(actual)) {
        report(value, "expected type '" + expected + "' but found '" + actual + "'");
        return;
      }
      expected = actual;
    }
  }

  private void checkCall(CelExpr expr, List<CelExpr> arguments) {
    String function = expr.call().function();
    switch (function) {
      case "duration" ->
          checkLiteral(function, arguments.getFirst(), text -> GoDuration.parse(text) != null);
      case "timestamp" ->
          checkLiteral(function, arguments.getFirst(), text -> Timestamps.parse(text) != null);
      case "matches", "find", "findAll" ->
          checkLiteral(function, arguments.get(1), NewExpressionValidator::isRegex);
      case "format" -> checkFormat(expr, arguments.getFirst(), arguments.getLast());
      case "int", "uint", "double", "bool", "string" ->
          checkConversion(function, arguments.getFirst());
      case "sign" -> {
        if (expr.call().target().isPresent()) {
          report(expr, "found no matching overload for 'sign' as a method: use sign(quantity)");
        }
      }
      case "reverse" -> {
        if (type(arguments.getFirst()).kind() == CelKind.STRING) {
          report(expr, "found no matching overload for 'reverse' applied to 'string.()'");
        }
      }
      default -> {
        // Other functions check their arguments when they are called.
      }
    }
  }

  private static boolean isStringLiteral(CelExpr expr) {
    return expr.constantOrDefault().getKind() == CelConstant.Kind.STRING_VALUE;
  }

  private void checkLiteral(String function, CelExpr argument, Predicate<String> isValid) {
    if (isStringLiteral(argument) && !isValid.test(argument.constant().stringValue())) {
      report(argument, "invalid " + function + " argument");
    }
  }

  private void checkConversion(String function, CelExpr argument) {
    CelConstant constant = argument.constantOrDefault();
    Object value =
        switch (constant.getKind()) {
          case STRING_VALUE -> constant.stringValue();
          case INT64_VALUE -> constant.int64Value();
          case DOUBLE_VALUE -> constant.doubleValue();
          case BYTES_VALUE -> constant.bytesValue();
          default -> null;
        };
    try {
      if (value != null) {
        CelBaseEnvironment.FUNCTIONS.call(function, new Object[] {value});
      }
    } catch (EvaluationException invalid) {
      report(argument, "invalid " + function + " argument");
    }
  }

  private static boolean isRegex(String text) {
    try {
      RegularExpressions.compile(text);
      return true;
    } catch (PatternSyntaxException malformed) {
      return false;
    }
  }

  private void checkFormat(CelExpr call, CelExpr template, CelExpr list) {
    if (!isStringLiteral(template) || list.getKind() != CelExpr.ExprKind.Kind.LIST) {
      return;
    }
    List<MatchResult> clauses =
        FORMAT_CLAUSE
            .matcher(template.constant().stringValue())
            .results()
            .filter(each -> each.group(1) != null)
            .toList();
    List<CelExpr> values = list.list().elements();
    if (clauses.size() != values.size()) {
      report(
          call,
          "wrong number of arguments supplied to string.format (expected %d, got %d)"
              .formatted(clauses.size(), values.size()));
      return;
    }
    for (int i = 0; i < clauses.size(); i++) {
      String clause = clauses.get(i).group(1);
      Set<CelKind> allowed = CLAUSE_TYPES.get(clause);
      CelType type = type(values.get(i));
      if (allowed == null && !clause.equals("s")) {
        report(
            call,
            "could not parse formatting clause: unrecognized formatting clause \"" + clause + "\"");
      } else if (allowed != null && type.kind() != CelKind.DYN && !allowed.contains(type.kind())) {
        report(
            values.get(i),
            "error during formatting: clause %"
                + clause
                + " does not take "
                + CelTypes.format(type));
      }
    }
  }
}
