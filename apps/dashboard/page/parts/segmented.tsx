import { useId } from 'preact/hooks';
import { Icon, type IconName } from './icon.tsx';

interface SegmentedProps<Value> {
  readonly label: string;
  /** An option with an icon shows only the icon. */
  readonly options: readonly { value: Value; label: string; icon?: IconName }[];
  readonly value: Value;
  readonly onChange: (value: Value) => void;
}

/** Radio buttons that look like one control. */
export function Segmented<Value extends string>(props: SegmentedProps<Value>) {
  const name = useId();
  return (
    <fieldset class="segmented" aria-label={props.label}>
      {props.options.map(({ value, label, icon }) => (
        <label key={value} title={icon && label}>
          <input
            type="radio"
            name={name}
            checked={value === props.value}
            onChange={() => props.onChange(value)}
          />
          {icon && <Icon name={icon} />}
          <span class={icon && 'visually-hidden'}>{label}</span>
        </label>
      ))}
    </fieldset>
  );
}
