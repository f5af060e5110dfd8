package io.lodestone.testkit.simulation;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Loads the classes of some packages again, some of them compiled from changed copies of their
 * sources. A test puts a fault back in this way, to show that a simulation finds it.
 */
public final class EditedCode extends ClassLoader {
  private static final int SEEDS = 1_000;

  private final Path folder;
  private final List<String> packages;
  private final Set<Path> edited = new TreeSet<>();

  /**
   * @param packages with their subpackages; they must include all that use an edited class
   */
  public EditedCode(Path folder, String... packages) {
    super(EditedCode.class.getClassLoader());
    this.folder = folder;
    this.packages = List.of(packages);
  }

  /** Replaces text that occurs once in a source file. */
  @CanIgnoreReturnValue
  public EditedCode replace(Path original, String text, String replacement) throws IOException {
    Path copy = folder.resolve(original.getFileName());
    String source = Files.readString(edited.add(copy) ? original : copy);
    if (!source.contains(text) || source.indexOf(text) != source.lastIndexOf(text)) {
      throw new AssertionError(original + " does not have this exactly once: " + text);
    }
    Files.writeString(copy, source.replace(text, replacement));
    return this;
  }

  /**
   * Returns the lowest seed that fails with this text. Fails unless one of the first 1,000 does.
   */
  public long findViolation(Class<? extends Consumer<Simulation>> type, String violation)
      throws ReflectiveOperationException {
    Consumer<Simulation> scenario = instantiate(type);
    Consumer<Simulation> onlyThatViolation =
        simulation -> {
          try {
            scenario.accept(simulation);
          } catch (AssertionError e) {
            if (String.valueOf(e.getMessage()).contains(violation)) {
              throw e;
            }
            simulation.trace("the same fault has another effect here: " + e);
          }
        };
    long seed =
        Seeds.firstFailing(0, SEEDS, onlyThatViolation)
            .orElseThrow(() -> new AssertionError("no seed finds: " + violation));
    try {
      Seeds.run(seed, 1, scenario);
    } catch (AssertionError e) {
      if (String.valueOf(e.getMessage()).contains(violation)) {
        return seed;
      }
      throw e;
    }
    throw new AssertionError("seed " + seed + " has failed only once");
  }

  /** Compiles the copies, and makes a scenario that uses them. */
  @SuppressWarnings("unchecked") // It is the same class as the given one, from another loader.
  private Consumer<Simulation> instantiate(Class<? extends Consumer<Simulation>> scenario)
      throws ReflectiveOperationException {
    Stream<String> options =
        Stream.of(
            "-proc:none",
            "-nowarn",
            "-parameters",
            "-d",
            folder.toString(),
            "-cp",
            System.getProperty("java.class.path"));
    String[] arguments =
        Stream.concat(options, edited.stream().map(Path::toString)).toArray(String[]::new);
    if (ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments) != 0) {
      throw new AssertionError("the edited code does not compile");
    }
    return (Consumer<Simulation>) loadClass(scenario.getName()).getConstructor().newInstance();
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (packages.stream().noneMatch(one -> name.startsWith(one + "."))) {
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
