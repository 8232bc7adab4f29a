package kontiki.chaos.mutant;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A bytecode change to one class of the store: where a method, or a lambda in it, makes a given
 * call, a method of {@link InjectedBugs} is called.
 *
 * @param owner the class to change
 * @param method the method to change, in all its overloads, or {@link #ANY} for every method that
 *     makes the call
 * @param mode whether the bug replaces the call or its result
 * @param call the call to intercept, as {@code Class.method}
 * @param bug the name of a method of {@link InjectedBugs}
 */
record BytecodeMutation(String owner, String method, Mode mode, String call, String bug) {
  static final String ANY = "*";

  enum Mode {
    /** Replaces the call and receives the same arguments, with the receiver first. */
    INSTEAD,
    /** Runs after the call and replaces its result. */
    WITH_RESULT
  }

  /**
   * Writes the mutated class under a directory that must come first on a member's class path.
   *
   * @throws IllegalStateException if the call does not exist or the bug does not match it, which
   *     means that the store has changed and the mutant needs updating
   */
  void writeTo(Path directory) throws IOException {
    Path file = directory.resolve(resource());
    Files.createDirectories(file.getParent());
    Files.write(file, mutatedClass());
  }

  private String resource() {
    return owner.replace('.', '/') + ".class";
  }

  byte[] mutatedClass() throws IOException {
    byte[] original;
    try (InputStream in = BytecodeMutation.class.getClassLoader().getResourceAsStream(resource())) {
      if (in == null) {
        throw new IllegalStateException("there is no class " + owner + " any more");
      }
      original = in.readAllBytes();
    }
    ClassFile file = ClassFile.of();
    AtomicInteger calls = new AtomicInteger();
    byte[] changed =
        file.transformClass(
            file.parse(original),
            ClassTransform.transformingMethodBodies(this::isTargetMethod, injectBug(calls)));
    if (calls.get() == 0) {
      throw new IllegalStateException(
          owner + "." + method + " does not call " + call + " any more");
    }
    var errors = file.verify(changed);
    if (!errors.isEmpty()) {
      throw new IllegalStateException(
          bug + " does not fit into " + owner + "." + method + ": " + errors.getFirst());
    }
    return changed;
  }

  private boolean isTargetMethod(MethodModel each) {
    String name = each.methodName().stringValue();
    return method.equals(ANY) || name.equals(method) || name.startsWith("lambda$" + method + "$");
  }

  private CodeTransform injectBug(AtomicInteger calls) {
    MethodTypeDesc type = typeOfBug();
    return (code, element) -> {
      boolean found = element instanceof InvokeInstruction invoke && nameOf(invoke).equals(call);
      if (!found || mode == Mode.WITH_RESULT) {
        code.with(element);
      }
      if (found) {
        calls.incrementAndGet();
        code.invokestatic(InjectedBugs.class.describeConstable().orElseThrow(), bug, type);
      }
    };
  }

  private static String nameOf(InvokeInstruction invoke) {
    String owner = invoke.owner().asInternalName();
    return owner.substring(owner.lastIndexOf('/') + 1) + "." + invoke.name().stringValue();
  }

  private MethodTypeDesc typeOfBug() {
    return Arrays.stream(InjectedBugs.class.getMethods())
        .filter(each -> each.getName().equals(bug))
        .findFirst()
        .map(each -> MethodType.methodType(each.getReturnType(), each.getParameterTypes()))
        .flatMap(MethodType::describeConstable)
        .orElseThrow(() -> new IllegalStateException("there is no bug " + bug));
  }
}
