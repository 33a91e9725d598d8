/** The header: the choice of story and seeded bug, and the tools. */
import { clusterNamed } from "./model/cluster.ts";
import { addressNow, isIntro, open, run } from "./model/store.ts";
import { chapters } from "./model/stories.ts";
import { ProtocolOptions } from "./protocols/app.tsx";
import { isProtocol } from "./protocols/show.tsx";
import { BugPicker } from "./view/bug-picker.tsx";
import { Files } from "./view/files.tsx";
import { HeaderTools } from "./view/header-tools.tsx";

const OWN = ["3", "5"];

export function Header() {
  const { start, bug } = run.value;
  const own = clusterNamed(start) === null || OWN.includes(start) ? OWN : [...OWN, start];
  return (
    <header>
      <label>
        <span>Story</span>
        <select
          aria-label="Story"
          value={start}
          onChange={({ currentTarget: { value } }) => {
            if (isProtocol(value)) location.hash = value;
            // Keep a bug that the user chose, but not the intro's.
            else open(value, isIntro.value ? null : bug);
          }}
        >
          <optgroup label="Your own">
            {own.map((name) => (
              <option key={name} value={name}>
                {clusterNamed(name)?.servers} servers, and you decide
              </option>
            ))}
          </optgroup>
          {chapters.map(({ title, stories }) => (
            <optgroup key={title} label={title}>
              {stories.map((story) => (
                <option key={story.id} value={story.id}>
                  {story.title}
                </option>
              ))}
            </optgroup>
          ))}
          <ProtocolOptions />
        </select>
      </label>
      <BugPicker />
      <Files />
      <HeaderTools address={addressNow} />
    </header>
  );
}
