package io.flotilla.spring;

import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.ObjenesisException;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the fields of a cache key on which its {@code equals} depends. It leaves out one field
 * after another, as long as a copy with the rest is still equal. So two keys with the same result
 * are equal, and a cached hash or an entity's other columns play no part.
 */
final class ComparedFields {
  private static final SpringObjenesis BLANKS = new SpringObjenesis();

  record Compared(String name, @Nullable Object value) {}

  private ComparedFields() {}

  /** The fields in the order of their names. Throws INVALID_ARGUMENT if they cannot be known. */
  static List<Compared> of(Object key) {
    Class<?> type = key.getClass();
    try {
      if (type.getMethod("equals", Object.class).getDeclaringClass() == Object.class) {
        throw CacheKeys.refusal(type, "it has no equals method");
      }
      List<Field> fields = new ArrayList<>();
      ReflectionUtils.doWithFields(
          type, fields::add, field -> !Modifier.isStatic(field.getModifiers()));
      fields.sort(Comparator.comparing(Field::getName));
      fields.forEach(field -> field.setAccessible(true));
      // The fields of a record cannot be set, and its equals compares them all.
      List<Field> needed = type.isRecord() ? fields : needed(key, fields);
      List<Compared> compared = new ArrayList<>();
      for (Field field : needed) {
        compared.add(new Compared(name(field, fields), field.get(key)));
      }
      return compared;
    } catch (ReflectiveOperationException
        | InaccessibleObjectException
        | ObjenesisException closed) {
      throw CacheKeys.refusal(type, "its fields cannot be read");
    }
  }

  private static List<Field> needed(Object key, List<Field> fields) throws IllegalAccessException {
    if (!suffice(key, fields)) {
      throw CacheKeys.refusal(key.getClass(), "it is not equal to a copy of itself");
    }
    List<Field> needed = fields;
    for (Field field : fields) {
      List<Field> fewer = needed.stream().filter(other -> !other.equals(field)).toList();
      if (suffice(key, fewer)) {
        needed = fewer;
      }
    }
    return needed;
  }

  /** Each try has a new copy, because {@code equals} may fill a field that is computed lazily. */
  private static boolean suffice(Object key, List<Field> fields) throws IllegalAccessException {
    Object copy = BLANKS.newInstance(key.getClass());
    for (Field field : fields) {
      field.set(copy, field.get(key));
    }
    try {
      return key.equals(copy) && copy.equals(key);
    } catch (RuntimeException needsAnotherField) {
      return false;
    }
  }

  /** A superclass may have a field of the same name. */
  private static String name(Field field, List<Field> fields) {
    boolean isUnique =
        fields.stream().filter(other -> other.getName().equals(field.getName())).count() == 1;
    return (isUnique ? "" : field.getDeclaringClass().getName() + ".") + field.getName();
  }
}
