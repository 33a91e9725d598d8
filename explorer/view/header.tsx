/** What is shown, and which bug the kernel has. */
import { bugGroups } from "../../model-checker/raft/bugs/index.ts";
import { isPlaying } from "../model/autopilot.ts";
import { clusterNamed } from "../model/cluster.ts";
import { addressNow, isFirstSight, open, remark, run, runWith } from "../model/store.ts";
import { chapters } from "../model/stories.ts";
import { GuestOptions } from "../protocols/app.tsx";
import { isProtocol } from "../protocols/show.tsx";
import { Files } from "./files.tsx";
import { Home } from "./home.tsx";
import { Look } from "./look.tsx";
import { Share } from "./share.tsx";

const OWN = ["3", "5"];

export function Header() {
  const { start, bug } = run.value;
  const own = clusterNamed(start) === null || OWN.includes(start) ? OWN : [...OWN, start];
  return (
    <header>
      <h1>quorate</h1>
      <Home words="Documentation" />
      <label>
        <span>Story</span>
        <select
          aria-label="Story"
          value={start}
          onChange={({ currentTarget: { value } }) => {
            isPlaying.value = false;
            if (isProtocol(value)) location.hash = value;
            // The bug of the first sight is no choice of the visitor. Others stay.
            else open(value, isFirstSight.value ? null : bug);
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
          <GuestOptions />
        </select>
      </label>
      <label class={bug === null ? "" : "is-bug"}>
        <span>Bug</span>
        <select
          aria-label="Bug"
          value={bug ?? ""}
          onChange={(event) => runWith({ bug: event.currentTarget.value || null })}
        >
          <option value="">none</option>
          {bugGroups.map(({ title, bugs }) => (
            <optgroup key={title} label={title}>
              {bugs.map(({ name, about }) => (
                <option key={name} value={name}>
                  {about}
                </option>
              ))}
            </optgroup>
          ))}
        </select>
      </label>
      <Files />
      <Share end={addressNow} />
      <Look />
      {remark.value !== null && (
        <p class="remark" role="alert">
          {remark.value}
        </p>
      )}
    </header>
  );
}
