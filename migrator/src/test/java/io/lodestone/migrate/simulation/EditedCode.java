package io.lodestone.migrate.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.lodestone.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Loads this module's classes again, some of them compiled from changed copies of their sources.
 */
final class EditedCode extends ClassLoader {
  private static final String PACKAGE = "io.lodestone.migrate.";
  private static final Path SOURCES = Path.of("src/main/java/io/lodestone/migrate");

  private final Path folder;
  private final Set<Path> edited = new TreeSet<>();

  EditedCode(Path folder) {
    super(EditedCode.class.getClassLoader());
    this.folder = folder;
  }

  /**
   * Replaces text that occurs once in the source of {@code name}, such as {@code run/Transition}.
   */
  @CanIgnoreReturnValue
  EditedCode replace(String name, String text, String replacement) throws IOException {
    Path original = SOURCES.resolve(name + ".java");
    Path copy = folder.resolve(original.getFileName());
    String source = Files.readString(edited.add(copy) ? original : copy);
    assertThat(source).as(name).containsOnlyOnce(text);
    Files.writeString(copy, source.replace(text, replacement));
    return this;
  }

  /** Compiles the copies, and makes a scenario that uses them. */
  @SuppressWarnings("unchecked") // It is the same class as the given one, from another loader.
  Consumer<Simulation> instantiate(Class<? extends Consumer<Simulation>> scenario)
      throws ReflectiveOperationException {
    Stream<String> options =
        Stream.of(
            "-proc:none",
            "-nowarn",
            "-d",
            folder.toString(),
            "-cp",
            System.getProperty("java.class.path"));
    String[] arguments =
        Stream.concat(options, edited.stream().map(Path::toString)).toArray(String[]::new);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    return (Consumer<Simulation>) loadClass(scenario.getName()).getConstructor().newInstance();
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (!name.startsWith(PACKAGE)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    String file = name.replace('.', '/') + ".class";
    Path compiled = folder.resolve(file);
    try (InputStream in =
        Files.exists(compiled) ? Files.newInputStream(compiled) : getResourceAsStream(file)) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      byte[] code = in.readAllBytes();
      return defineClass(name, code, 0, code.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
