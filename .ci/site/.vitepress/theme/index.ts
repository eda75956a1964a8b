import './style.css';
import type { Theme } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { keepLanguage } from './language';

export default { extends: DefaultTheme, setup: keepLanguage } satisfies Theme;
