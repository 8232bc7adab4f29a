package kontiki.orchestrator.api.cel;

import com.google.common.base.Throwables;
import dev.cel.checker.CelChecker;
import dev.cel.checker.CelCheckerLegacyImpl;
import dev.cel.checker.Env;
import dev.cel.checker.InferenceContext;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelContainer;
import dev.cel.common.CelIssue;
import dev.cel.common.CelMutableAst;
import dev.cel.common.CelSource;
import dev.cel.common.CelSourceLocation;
import dev.cel.common.CelValidationException;
import dev.cel.common.ast.CelMutableExpr;
import dev.cel.common.internal.Errors;
import dev.cel.common.types.CelType;
import dev.cel.compiler.CelCompiler;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.orchestrator.api.cel.internal.functions.CelBaseEnvironment;

/**
 * Parses and type-checks every CEL expression, within the limits of {@link BoundedInference}. The
 * library has no option to limit its type checker, so this class creates one by reflection.
 * Immutable and thread-safe.
 */
final class BoundedCompiler {
  /** Each reported error quotes a line of the expression, so a long one reports fewer errors. */
  private static final int MAX_QUOTED_CHARS = 100_000;

  private final CelCompiler parser;
  private final CelChecker declarations;

  BoundedCompiler(CelCompiler compiler) {
    this.parser = compiler;
    this.declarations = compiler.toCheckerBuilder().build();
  }

  /** Returns the typed AST, or throws {@link CompilationException}. */
  CelAbstractSyntaxTree check(String text) {
    return check(text, new BoundedInference());
  }

  CelAbstractSyntaxTree check(String text, BoundedInference inference) {
    CelAbstractSyntaxTree parsed = parse(text);
    CelSource source = parsed.getSource();
    CelMutableAst tree = CelMutableAst.fromCelAst(parsed);
    Errors errors = new Errors(source.getDescription(), text);
    Env checked = visit(tree.expr(), source, errors, inference);
    if (errors.getErrorCount() > 0) {
      throw failure(errors.getErrors().stream().map(one -> issue(one, errors)), source);
    }
    Map<Long, CelType> types = new LinkedHashMap<>(checked.getTypeMap());
    types.replaceAll((_, type) -> inference.finalize(type));
    return CelAbstractSyntaxTree.newCheckedAst(
        tree.toParsedAst(true).getExpr(), source, checked.getRefMap(), types);
  }

  private CelAbstractSyntaxTree parse(String text) {
    try {
      return parser.parse(text).getAst();
    } catch (CelValidationException invalid) {
      throw failure(
          invalid.getErrors().stream()
              .map(one ->
                  CelIssue.formatError(
                      one.getSourceLocation(), "Syntax error: " + one.getMessage())),
          invalid.getSource());
    }
  }

  /** Runs the library's type checker, and returns the types and references that it has found. */
  private Env visit(
      CelMutableExpr root, CelSource source, Errors errors, BoundedInference inference) {
    try {
      Method newEnv = CelCheckerLegacyImpl.class.getDeclaredMethod("getEnv", Errors.class);
      newEnv.setAccessible(true);
      Env env = (Env) newEnv.invoke(declarations, errors);
      Class<?> type = Class.forName("dev.cel.checker.ExprChecker");
      Constructor<?> constructor =
          type.getDeclaredConstructor(
              Env.class,
              CelContainer.class,
              Map.class,
              InferenceContext.class,
              boolean.class,
              boolean.class,
              boolean.class);
      constructor.setAccessible(true);
      Object checker =
          constructor.newInstance(
              env,
              CelContainer.ofName(""),
              source.getPositionsMap(),
              inference,
              CelBaseEnvironment.OPTIONS.enableCompileTimeOverloadResolution(),
              CelBaseEnvironment.OPTIONS.enableHomogeneousLiterals(),
              CelBaseEnvironment.OPTIONS.enableNamespacedDeclarations());
      type.getMethod("visit", CelMutableExpr.class).invoke(checker, root);
      return env;
    } catch (InvocationTargetException failed) {
      Throwables.throwIfUnchecked(failed.getTargetException());
      throw new IllegalStateException("the CEL type checker failed", failed);
    } catch (ReflectiveOperationException changed) {
      throw new IllegalStateException("this version of the CEL library is not supported", changed);
    }
  }

  private static CelIssue issue(Errors.Error error, Errors errors) {
    Errors.SourceLocation at = errors.getPositionLocation(error.position());
    return CelIssue.formatError(
        CelSourceLocation.of(at.line(), at.column() - 1), error.rawMessage());
  }

  static CompilationException failure(Stream<CelIssue> issues, CelSource source) {
    List<CelIssue> reported =
        issues.limit(1 + MAX_QUOTED_CHARS / (source.getContent().size() + 1)).toList();
    String formatted = CelIssue.toDisplayString(reported, source);
    return new CompilationException("compilation failed: " + formatted, formatted);
  }
}
