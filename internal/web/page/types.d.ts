/** The contents of files, by name. */
type Files = Map<string, Uint8Array<ArrayBuffer>>;

/** A command line and its files, as a link carries them. An earlier link has no format. */
interface Run { args: string[]; files: Files; format?: number | undefined }

/** The size of the terminal. With 0 columns, the program's output is not a terminal. */
interface Size { columns: number; rows: number }

/** A lesson or an exercise. */
interface Entry { number: number; name: string; title: string }

/** site.json, which the builder writes. files holds scripts that any link can name. */
interface Site {
  size: number;
  courses: { name: string; lessons: Entry[] }[];
  exercises: Entry[];
  files: Record<string, string>;
}

/** A button of a notice. The first is highlighted, unless it is plain. */
interface Action { label: string; run: () => void; isPlain?: boolean }

/**
 * Work in local storage. files has the script session.kv, as SAVE writes it but without the set-up of an
 * exercise, and the files that it imports. score is like "7/10" in an exercise, and otherwise "". Work on a
 * link also has that link's fragment, and the time of its last change, unless the first release stored it.
 * In replaced work, time is that of its replacement.
 */
interface StoredWork { version: 1; files: Record<string, string>; score: string; link?: string; time?: number }

/**
 * What the page offers in a slot: work on other links (""), to undo a new start, to undo the choice of other work, or
 * nothing.
 */
type OfferState = "" | "restarted" | "replaced" | "closed";

/** Work on a link, with what names it for the student. file and date are "" if they are unknown. */
interface LinkedWork { work: StoredWork; heading: string; file: string; date: string; hasLink: boolean }

// The Go package repl/course/webpage documents the next nine types.

interface View {
  lesson?: Lesson; question?: Question; results?: string[]; nodes?: string[]; offers?: Offer[];
  account?: Account; welcome?: Welcome; overlay?: string[]; revision?: number; announcement?: Announcement;
  isDashboard?: boolean; isPlaying?: boolean; isWelcome?: boolean; usesTab?: boolean;
}
interface Announcement { number: number; text: string }
interface Offer { label: string; name: ActionName; text: string }
interface Account { summary: string; steps?: string[]; rule: string; lesson: string; outcome: "" | "committed" | "aborted" }
interface Welcome { caption?: string[]; choices?: Offer[]; hasStopped: boolean; balances: string }
interface Lesson {
  number: number; title: string; step: number; steps: number; answers: Record<number, string>;
  caption?: string[]; hasEnded: boolean; isOffScript: boolean; counterexample?: string; score: string; next: string;
}
interface Question { text: string; choices?: string[]; picked: number; answer: string; isRight: boolean; solution: string }
interface Exercise {
  name: string; title: string; text?: string[]; setup?: string[]; lessons?: string[];
  criteria: Criterion[]; score: number; maxScore: number; isGraded: boolean;
}
interface Criterion { name: string; points: number; isMet: boolean; hint: string }

type ActionName = "next" | "back" | "play" | "return" | "restart" | "answer" | "run" | "choose" | "revisit" | "quit";

type FromLoader =
  | { type: "site"; site: Site }
  | { type: "progress"; fraction: number }
  | { type: "program"; program: WebAssembly.Module };

type ToWorker =
  | { type: "start"; program: WebAssembly.Module; run: Run; size: Size; state: Record<string, string>;
      linkFiles: string[]; // the names of those of the run's files that the link has brought
      ownFiles?: Files; // the user's, which replace those of the link once the program reads input
      work?: string; place?: string; isWelcome?: boolean; reducesMotion?: boolean }
  | { type: "action"; name: ActionName; text: string }
  | { type: "saveAs"; file: string }
  | { type: "input"; text: string }
  | { type: "shown"; bytes: number }
  | { type: "resize"; size: Size }
  | { type: "file"; name: string; data: Uint8Array<ArrayBuffer> }
  | { type: "theme"; isLight: boolean }
  | { type: "store" } // report the work now
  | { type: "stay" } // the user has declined to leave for a lesson or an exercise
  | { type: "save" };

type FromWorker =
  | { type: "output"; data: Uint8Array }
  | { type: "file"; name: string; data: Uint8Array<ArrayBuffer> }
  | { type: "state"; name: string; text: string }
  | { type: "saved"; files: Record<string, string>; error: string }
  | { type: "work"; files: Record<string, string>; error: string }
  | { type: "stored" } // all work is reported
  | { type: "view" | "exercise"; json: string } // of a View or an Exercise
  | { type: "open"; kind: "lesson" | "exercise"; name: string }
  | { type: "problem"; text: string }
  | { type: "exit"; code: number };

/** The callback of a function of Node's fs module. */
type Done = (error: Error | null, result?: unknown) => void;

/** Go's loader, from wasm_exec.js. */
declare class Go {
  argv: string[];
  env: Record<string, string>;
  importObject: WebAssembly.Imports;
  exit: (code: number) => void;
  run(instance: WebAssembly.Instance): Promise<void>;
}
