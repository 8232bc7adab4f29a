package kontiki.base;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/** Marks a type that is public only for Kontiki's own modules. It can change in any release. */
@Documented
@Target(ElementType.TYPE)
public @interface Internal {}
