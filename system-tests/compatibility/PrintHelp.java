import io.tidemark.cli.Main;
import java.util.Scanner;

/** For each line of input, such as "topics create --help", prints what tidemark prints, and then a line with NUL. */
public final class PrintHelp {
    public static void main(String[] arguments) {
        for (Scanner lines = new Scanner(System.in); lines.hasNextLine(); ) {
            Main.main(lines.nextLine().split(" "));
            System.out.println('\0');
        }
    }
}
